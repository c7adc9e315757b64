package io.swarm4j.network.internal.lb;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A TCP connection socket that is backed by a JDK channel. */
record NioStreamSocket(SocketChannel channel) implements StreamSocket, NioSocket {
  private static final Logger log = LoggerFactory.getLogger(NioStreamSocket.class);

  /**
   * Wraps a channel after making it non-blocking and enabling TCP_NODELAY. The channel is closed if
   * that fails.
   */
  static NioStreamSocket of(SocketChannel channel) throws IOException {
    try {
      channel.configureBlocking(false);
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      return new NioStreamSocket(channel);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public boolean connect(InetSocketAddress address) throws IOException {
    // For a local address the handshake is already complete, although connect() reports it as
    // pending.
    return channel.connect(address) || channel.finishConnect();
  }

  @Override
  public boolean finishConnect() throws IOException {
    return channel.finishConnect();
  }

  @Override
  public int read(ByteBuf into, int limit) throws IOException {
    return into.writeBytes(channel, limit);
  }

  @Override
  public void write(ByteBuf from) throws IOException {
    from.readBytes(channel, from.readableBytes());
  }

  @Override
  public void shutdownOutput() throws IOException {
    channel.shutdownOutput();
  }

  @Override
  public void keepAlive() throws IOException {
    channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
  }

  @Override
  public void resetOnClose() {
    try {
      channel.setOption(StandardSocketOptions.SO_LINGER, 0);
    } catch (IOException e) {
      log.trace("The connection of {} is already closed", channel, e);
    }
  }

  @Override
  public InetSocketAddress remoteAddress() throws IOException {
    return (InetSocketAddress) channel.getRemoteAddress();
  }
}
