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
 * Copies bytes in both directions between a local socket and a relay call, with backpressure. All
 * methods must be called on the socket's event loop.
 */
final class RelayedConnection extends ChannelInboundHandlerAdapter {
  private static final byte[] END = {};

  /**
   * The maximum number of messages that have been requested from the call but not yet written to
   * the socket.
   */
  private static final int WINDOW = 16;

  private final Channel socket;
  private final Call call;
  private boolean reading;
  private boolean socketInputEnded;
  private boolean remoteInputEnded;
  private int unwritten;
  private boolean over;

  /** The gRPC call that connects this socket to the other machine. */
  interface Call {

    /** Returns whether the call can send more data without buffering it locally. */
    boolean isReady();

    void send(byte[] data);

    /** Requests one more message from the other machine. */
    void request();

    /**
     * Ends the gRPC call to the other machine. If {@code broken} is true, the call is aborted like
     * a reset socket; otherwise it is closed gracefully.
     */
    void end(boolean broken);
  }

  RelayedConnection(Channel socket, Call call) {
    this.socket = socket;
    this.call = call;
  }

  /** Closes a socket asynchronously. */
  static void close(Channel socket) {
    var _ = socket.close();
  }

  /** Starts copying in both directions. */
  void begin() {
    for (int i = 0; i < WINDOW; i++) {
      call.request();
    }
    read();
  }

  /**
   * Resumes reading from the local socket. Called when the gRPC call that relays the socket's data
   * to the other machine can send again.
   */
  void ready() {
    read();
  }

  private void read() {
    if (!reading && !socketInputEnded && !over && call.isReady()) {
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
    if (event instanceof ChannelInputShutdownEvent && !socketInputEnded && !over) {
      socketInputEnded = true;
      call.send(END);
      if (remoteInputEnded) {
        shutdownOutputIfFlushed();
      }
    }
  }

  /** Writes data from the other machine to the socket. An empty array marks the end of the data. */
  void onRemoteData(byte[] data) {
    if (over) {
      return;
    }
    if (data.length == 0) {
      remoteInputEnded = true;
      shutdownOutputIfFlushed();
      return;
    }
    unwritten++;
    var _ =
        socket
            .writeAndFlush(Unpooled.wrappedBuffer(data))
            .addListener(written -> {
              unwritten--;
              if (written.isSuccess() && !over) {
                call.request();
                shutdownOutputIfFlushed();
              }
            });
  }

  /**
   * Shuts down the socket's output once the other machine has finished sending and all its data has
   * been written.
   */
  private void shutdownOutputIfFlushed() {
    if (remoteInputEnded && unwritten == 0) {
      var _ = ((DuplexChannel) socket).shutdownOutput().addListener(_ -> endIfDone());
    }
  }

  private void endIfDone() {
    if (socketInputEnded && !over) {
      over = true;
      call.end(false);
      close(socket);
    }
  }

  /**
   * Handles the end of the gRPC call that relays this connection to the other machine. If the call
   * ended normally and the other machine had finished sending, the remaining data is still written
   * to the socket. Otherwise the socket is reset.
   */
  void ended(boolean inOrder) {
    if (over || (inOrder && remoteInputEnded)) {
      // No reset is needed. After a normal end, the socket closes once its remaining data is
      // written.
      return;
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
