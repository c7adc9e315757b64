package io.swarm4j.network.internal.lb;

import io.netty.channel.IoHandlerFactory;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.StandardProtocolFamily;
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
    ServerSocketChannel channel = open(ServerSocketChannel::open, familyToBind(address));
    try {
      return new NioListenSocket(channel.bind(address, BACKLOG));
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public StreamSocket open(InetSocketAddress address) throws IOException {
    return NioStreamSocket.of(open(SocketChannel::open, Transport.family(address)));
  }

  @Override
  public PacketSocket bindPacket(InetSocketAddress address) throws IOException {
    DatagramChannel channel = open(DatagramChannel::open, familyToBind(address));
    try {
      return new NioPacketSocket(channel.bind(address));
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public PacketSocket connectPacket(InetSocketAddress address) throws IOException {
    DatagramChannel channel = open(DatagramChannel::open, Transport.family(address));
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

  /**
   * Returns the family of a socket that can be bound to an address. On Linux, the JDK takes each
   * address 127.x.y.255 for a broadcast address, and refuses to bind an IPv4 socket to it. An IPv6
   * socket accepts that address.
   */
  private static ProtocolFamily familyToBind(InetSocketAddress address) {
    byte[] bytes = address.getAddress().getAddress();
    boolean isRefused =
        address.getAddress().isLoopbackAddress() && bytes[bytes.length - 1] == (byte) 255;
    return isRefused ? StandardProtocolFamily.INET6 : Transport.family(address);
  }

  private static <C extends SelectableChannel> C open(Opening<C> opening, ProtocolFamily family)
      throws IOException {
    C channel;
    try {
      channel = opening.open(family);
    } catch (UnsupportedOperationException e) {
      throw new IOException("this machine does not support the protocol family " + family, e);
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
