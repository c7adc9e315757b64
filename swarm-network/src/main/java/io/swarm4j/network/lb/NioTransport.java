package io.swarm4j.network.lb;

import io.netty.channel.IoHandlerFactory;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/** The transport that uses the JDK's channels and selectors. */
final class NioTransport implements Transport {

  /** A JDK factory method that opens a channel for a protocol family. */
  private interface Opening<C> {
    C open(ProtocolFamily family) throws IOException;
  }

  @Override
  public IoHandlerFactory handlers() {
    return NioIoHandler.newFactory();
  }

  @Override
  public ListenSocket listen(InetSocketAddress address) throws IOException {
    ServerSocketChannel channel = open(ServerSocketChannel::open, address);
    try {
      return new NioListenSocket(channel.bind(address, BACKLOG));
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public StreamSocket open(InetSocketAddress address) throws IOException {
    return NioStreamSocket.of(open(SocketChannel::open, address));
  }

  @Override
  public PacketSocket bindPacket(InetSocketAddress address) throws IOException {
    DatagramChannel channel = open(DatagramChannel::open, address);
    try {
      return new NioPacketSocket(channel.bind(address));
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public PacketSocket connectPacket(InetSocketAddress address) throws IOException {
    DatagramChannel channel = open(DatagramChannel::open, address);
    try {
      return new NioPacketSocket(channel.connect(address));
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /**
   * Returns true, so that sockets are closed only after the loop's next select. The JDK's selector
   * keeps a cancelled socket registered until then.
   */
  @Override
  public boolean closesAfterWait() {
    return true;
  }

  private static <C extends SelectableChannel> C open(Opening<C> opening, InetSocketAddress address)
      throws IOException {
    C channel;
    try {
      channel = opening.open(Transport.family(address));
    } catch (UnsupportedOperationException e) {
      throw new IOException(
          "this machine does not support the protocol family " + Transport.family(address), e);
    }
    try {
      channel.configureBlocking(false);
      return channel;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }
}
