package io.swarm4j.network.internal.dns;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.IoEventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Forwards DNS queries to upstream servers over TCP, with a new connection for each query. An
 * instance is confined to one event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Netty closes a channel whose write fails.
final class TcpForwarder {
  private static final int TIMEOUT_SECONDS = 5;
  private static final int MAX_IN_PROGRESS = 256;

  private final IoEventLoop loop;
  private final Upstreams upstreams;
  private int pendingQueries;

  TcpForwarder(IoEventLoop loop, Upstreams upstreams) {
    this.loop = loop;
    this.upstreams = upstreams;
  }

  /**
   * Forwards a DNS query to the upstream servers over TCP. The parameters are those of {@link
   * UdpForwarder#ask}.
   */
  void ask(
      byte[] query,
      int questionEnd,
      @Nullable InetSocketAddress resolver,
      Consumer<byte[]> whenDone) {
    if (pendingQueries >= MAX_IN_PROGRESS) {
      whenDone.accept(Wire.failure(query, questionEnd));
      return;
    }
    pendingQueries++;
    ask(
        upstreams.or(resolver),
        query,
        new byte[0],
        reply -> {
          pendingQueries--;
          whenDone.accept(reply.length == 0 ? Wire.failure(query, questionEnd) : reply);
        });
  }

  /**
   * Sends a DNS query to each server in turn until one answers it, and passes the answer to {@code
   * whenDone}. If no server answers, {@code whenDone} receives the last error reply, or an empty
   * array if no server replied at all.
   *
   * @param servers the servers that have not been tried yet
   * @param declined the last error reply so far, or an empty array if there is none
   */
  private void ask(
      List<InetSocketAddress> servers, byte[] query, byte[] declined, Consumer<byte[]> whenDone) {
    if (servers.isEmpty()) {
      whenDone.accept(declined);
      return;
    }
    List<InetSocketAddress> others = servers.subList(1, servers.size());
    ReplyHandler dialogue =
        new ReplyHandler(reply -> {
          if (reply.length == 0) {
            ask(others, query, declined, whenDone);
          } else if (Upstreams.declines(reply)) {
            ask(others, query, reply, whenDone);
          } else {
            whenDone.accept(reply);
          }
        });
    ChannelFuture connected =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, TIMEOUT_SECONDS * 1000)
            .handler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    channel
                        .pipeline()
                        .addLast(TcpFrames.decoder())
                        .addLast(new ReadTimeoutHandler(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                        .addLast(dialogue);
                  }
                })
            .connect(servers.getFirst());
    connected.addListener(
        (ChannelFutureListener)
            done -> {
              if (done.isSuccess()) {
                done.channel().writeAndFlush(TcpFrames.of(query));
              } else {
                dialogue.finish(new byte[0]);
              }
            });
  }

  /**
   * Receives the single reply on an upstream connection, or reports an empty reply if the
   * connection closes first.
   */
  private static final class ReplyHandler extends SimpleChannelInboundHandler<ByteBuf> {
    private final Consumer<byte[]> whenDone;
    private boolean done;

    ReplyHandler(Consumer<byte[]> whenDone) {
      this.whenDone = whenDone;
    }

    void finish(byte[] reply) {
      if (!done) {
        done = true;
        whenDone.accept(reply);
      }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
      byte[] reply = new byte[frame.readableBytes()];
      frame.readBytes(reply);
      finish(reply.length < Wire.HEADER ? new byte[0] : reply);
      context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      finish(new byte[0]);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close();
    }
  }
}
