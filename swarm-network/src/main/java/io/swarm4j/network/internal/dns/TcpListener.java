package io.swarm4j.network.internal.dns;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.IoEventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.swarm4j.network.internal.dns.Responder.Outcome;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Answers the DNS queries that arrive over TCP at one address.
 *
 * <p>To bound its resources, the listener closes connections beyond a limit, closes idle
 * connections after ten seconds, and stops reading from a client that does not read its replies.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Netty closes a channel whose write fails.
final class TcpListener {
  private static final int IDLE_SECONDS = 10;
  private static final int MAX_CONNECTIONS = 512;
  private static final int MAX_IN_PROGRESS = 16;

  private final IoEventLoop loop;
  private final QueryHandler exchange;
  private final ChannelGroup connections;
  private final ByteBuffer reply = ByteBuffer.allocate(Responder.LARGEST_MESSAGE);

  TcpListener(IoEventLoop loop, QueryHandler exchange) {
    this.loop = loop;
    this.exchange = exchange;
    this.connections = new DefaultChannelGroup(loop);
  }

  ChannelFuture open(InetSocketAddress address) {
    return new ServerBootstrap()
        .group(loop)
        .channel(NioServerSocketChannel.class)
        .childHandler(
            new ChannelInitializer<SocketChannel>() {
              @Override
              protected void initChannel(SocketChannel channel) {
                if (connections.size() >= MAX_CONNECTIONS) {
                  channel.close();
                  return;
                }
                connections.add(channel);
                channel
                    .pipeline()
                    .addLast(TcpFrames.decoder())
                    .addLast(new ReadTimeoutHandler(IDLE_SECONDS, TimeUnit.SECONDS))
                    .addLast(new Connection());
              }
            })
        .bind(address);
  }

  void closeConnections() {
    connections.close();
  }

  private final class Connection extends SimpleChannelInboundHandler<ByteBuf> {
    private int underWay;

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
      byte[] query = new byte[frame.readableBytes()];
      frame.readBytes(query);
      InetSocketAddress asker = (InetSocketAddress) context.channel().remoteAddress();
      if (!exchange.postpone(ByteBuffer.wrap(query), asker, _ -> serve(context, query, asker))) {
        serve(context, query, asker);
      }
    }

    private void serve(ChannelHandlerContext context, byte[] query, InetSocketAddress asker) {
      Outcome outcome = exchange.respond(ByteBuffer.wrap(query), asker, false, reply);
      if (outcome == Outcome.REPLY) {
        byte[] message = new byte[reply.limit()];
        reply.get(0, message);
        send(context, message);
      } else if (outcome == Outcome.FORWARD) {
        underWay++;
        exchange.forward(
            query,
            asker,
            false,
            message -> {
              underWay--;
              send(context, message);
            });
        throttle(context.channel());
      } else {
        context.close();
      }
    }

    private void send(ChannelHandlerContext context, byte[] message) {
      context.writeAndFlush(TcpFrames.of(message));
      throttle(context.channel());
    }

    private void throttle(Channel channel) {
      channel.config().setAutoRead(underWay < MAX_IN_PROGRESS && channel.isWritable());
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
      throttle(context.channel());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close();
    }
  }
}
