package io.swarm4j.node.internal.relay;

import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufUtil;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.socket.ChannelInputShutdownEvent;
import org.apache.ratis.thirdparty.io.netty.channel.socket.DuplexChannel;
import org.apache.ratis.thirdparty.io.netty.util.ReferenceCountUtil;

/**
 * Copies bytes both ways between a local socket and a relay call, with backpressure. Belongs to the
 * socket's event loop.
 */
final class RelayedConnection extends ChannelInboundHandlerAdapter {
  private static final byte[] END = {};

  /** Messages that may be on their way to the socket. */
  private static final int WINDOW = 16;

  private final Channel socket;
  private final Call call;
  private boolean reading;
  private boolean saidAll;
  private boolean heardAll;
  private int unwritten;
  private boolean over;

  /** The other machine's end. */
  interface Call {

    /** Whether it takes more without a need to keep it here. */
    boolean isReady();

    void send(byte[] data);

    /** Asks for the next message. */
    void request();

    /** Ends the call: gracefully, or as a socket that is reset. */
    void end(boolean broken);
  }

  RelayedConnection(Channel socket, Call call) {
    this.socket = socket;
    this.call = call;
  }

  /** Closes a socket, soon. */
  static void close(Channel socket) {
    var unused = socket.close();
  }

  /** Begins to carry both directions. */
  void begin() {
    for (int i = 0; i < WINDOW; i++) {
      call.request();
    }
    read();
  }

  /** The other machine takes more. */
  void ready() {
    read();
  }

  private void read() {
    if (!reading && !saidAll && !over && call.isReady()) {
      reading = true;
      socket.read();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    try {
      if (!over) {
        call.send(ByteBufUtil.getBytes((ByteBuf) message));
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    reading = false;
    read();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent && !saidAll && !over) {
      saidAll = true;
      call.send(END);
      if (heardAll) {
        finishHearing();
      }
    }
  }

  /** What the other machine has sent. */
  void heard(byte[] data) {
    if (over) {
      return;
    }
    if (data.length == 0) {
      heardAll = true;
      finishHearing();
      return;
    }
    unwritten++;
    var unused =
        socket
            .writeAndFlush(Unpooled.wrappedBuffer(data))
            .addListener(
                written -> {
                  unwritten--;
                  if (written.isSuccess() && !over) {
                    call.request();
                    finishHearing();
                  }
                });
  }

  /** Tells the socket that nothing more follows, once it has got the rest. */
  private void finishHearing() {
    if (heardAll && unwritten == 0) {
      var unused = ((DuplexChannel) socket).shutdownOutput().addListener(done -> endIfDone());
    }
  }

  private void endIfDone() {
    if (saidAll && !over) {
      over = true;
      call.end(false);
      close(socket);
    }
  }

  /** The call is over: the socket is reset, unless all was said. */
  void ended(boolean inOrder) {
    if (over || (inOrder && heardAll)) {
      return; // the socket is closed when it has got the rest
    }
    over = true;
    socket.config().setOption(ChannelOption.SO_LINGER, 0);
    close(socket);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    abort();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable reset) {
    abort();
    close(socket);
  }

  private void abort() {
    if (!over) {
      over = true;
      call.end(true);
    }
  }
}
