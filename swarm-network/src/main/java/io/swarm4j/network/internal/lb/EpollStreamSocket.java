package io.swarm4j.network.internal.lb;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.NotYetConnectedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A TCP connection socket for the epoll transport. */
record EpollStreamSocket(NativeSocket socket, InetSocketAddress remoteAddress)
    implements StreamSocket, EpollSocket {
  private static final Logger log = LoggerFactory.getLogger(EpollStreamSocket.class);
  private static final ThreadLocal<ByteBuffer> STATE =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(1));

  @Override
  public boolean connect(InetSocketAddress address) throws IOException {
    // For a local address the handshake is already complete, although connect() reports it as
    // pending.
    return socket.connect(address) || socket.state(STATE.get()) == NativeSocket.ESTABLISHED;
  }

  @Override
  public boolean finishConnect() throws IOException {
    // finishConnect() only detects failures, so check the TCP state to see whether the peer has
    // answered.
    return socket.finishConnect() && socket.state(STATE.get()) != NativeSocket.SYN_SENT;
  }

  @Override
  public int read(ByteBuf into, int limit) throws IOException {
    int at = into.writerIndex();
    int length =
        socket.recvAddress(into.memoryAddress(), at, at + Math.min(limit, into.writableBytes()));
    if (length > 0) {
      into.writerIndex(at + length);
    }
    return length;
  }

  @Override
  public void write(ByteBuf from) throws IOException {
    int at = from.readerIndex();
    from.readerIndex(at + socket.sendAddress(from.memoryAddress(), at, from.writerIndex()));
  }

  @Override
  public void shutdownOutput() throws IOException {
    try {
      socket.shutdown(false, true);
    } catch (NotYetConnectedException goneAlready) {
      log.trace("The connection of {} is already closed", socket, goneAlready);
    }
  }

  @Override
  public void keepAlive() throws IOException {
    socket.setKeepAlive(true);
  }

  @Override
  public void cork(boolean corked) throws IOException {
    socket.cork(corked);
  }

  @Override
  public void resetOnClose() {
    try {
      socket.setSoLinger(0);
    } catch (IOException e) {
      log.trace("The connection of {} is already closed", socket, e);
    }
  }
}
