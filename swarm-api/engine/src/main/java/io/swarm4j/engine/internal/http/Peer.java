package io.swarm4j.engine.internal.http;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Another HTTP server to which requests can be sent or proxied, such as the node's container
 * engine.
 *
 * @param address the server's TCP or Unix socket address
 * @param tls the client-side TLS context, or null for plain text
 */
public record Peer(SocketAddress address, @Nullable SslContext tls) {
  private static final int CONNECT_MILLIS = 10_000;

  /**
   * Opens a connection with the given handlers. Auto-read is disabled, so the caller must request
   * each read.
   */
  ChannelFuture connect(EventLoopGroup loops, ChannelHandler... handlers) {
    boolean unix = address instanceof UnixDomainSocketAddress;
    return new Bootstrap()
        .group(loops)
        .channelFactory(unix ? NioDomainSocketChannel::new : NioSocketChannel::new)
        .option(ChannelOption.AUTO_READ, false)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
        .handler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel channel) {
                if (tls != null) {
                  channel.pipeline().addLast(handler(channel, tls));
                }
                channel.pipeline().addLast(handlers);
              }
            })
        .connect(address);
  }

  /**
   * Creates the TLS handler for a connection. Over TCP, the handler also verifies that the server's
   * certificate matches its host name.
   */
  private SslHandler handler(Channel channel, SslContext context) {
    if (!(address instanceof InetSocketAddress inet)) {
      return context.newHandler(channel.alloc());
    }
    SslHandler handler = context.newHandler(channel.alloc(), inet.getHostString(), inet.getPort());
    SSLParameters parameters = handler.engine().getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    handler.engine().setSSLParameters(parameters);
    return handler;
  }
}
