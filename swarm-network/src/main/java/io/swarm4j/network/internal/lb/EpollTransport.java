package io.swarm4j.network.internal.lb;

import io.netty.channel.ChannelException;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.epoll.EpollIoHandler;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;

/** The transport that uses native sockets and epoll. It is available only on Linux. */
final class EpollTransport implements Transport {

  private interface Step {
    void on(NativeSocket socket) throws IOException;
  }

  @Override
  public IoHandlerFactory handlers() {
    return EpollIoHandler.newFactory();
  }

  @Override
  public ListenSocket listen(InetSocketAddress address) throws IOException {
    return new EpollListenSocket(
        prepared(
            stream(address),
            socket -> {
              socket.setReuseAddress(true);
              // Accepted connections inherit TCP_NODELAY and SO_KEEPALIVE from the listening
              // socket.
              socket.setTcpNoDelay(true);
              socket.setKeepAlive(true);
              bind(socket, address);
              socket.listen(BACKLOG);
            }));
  }

  @Override
  public StreamSocket open(InetSocketAddress address) throws IOException {
    return new EpollStreamSocket(
        prepared(stream(address), socket -> socket.setTcpNoDelay(true)), address);
  }

  @Override
  public PacketSocket bindPacket(InetSocketAddress address) throws IOException {
    return new EpollPacketSocket(prepared(packet(address), socket -> bind(socket, address)));
  }

  @Override
  public PacketSocket connectPacket(InetSocketAddress address) throws IOException {
    return new EpollPacketSocket(prepared(packet(address), socket -> socket.connect(address)));
  }

  /** Returns false, because closing a socket removes it from epoll immediately. */
  @Override
  public boolean closesAfterWait() {
    return false;
  }

  private static NativeSocket stream(InetSocketAddress address) throws IOException {
    try {
      return NativeSocket.stream(Transport.family(address));
    } catch (ChannelException e) {
      throw new IOException("cannot create a socket for " + address, e);
    }
  }

  private static NativeSocket packet(InetSocketAddress address) throws IOException {
    try {
      return NativeSocket.packet(Transport.family(address));
    } catch (ChannelException e) {
      throw new IOException("cannot create a socket for " + address, e);
    }
  }

  private static NativeSocket prepared(NativeSocket socket, Step step) throws IOException {
    try {
      step.on(socket);
      return socket;
    } catch (IOException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  private static void bind(NativeSocket socket, InetSocketAddress address) throws IOException {
    try {
      socket.bind(address);
    } catch (IOException e) {
      // Netty reports "bind(..) failed with error(-98): Address already in use". Keep only the last
      // part, to match the JDK's message.
      String message = String.valueOf(e.getMessage());
      BindException refused =
          new BindException(message.substring(message.lastIndexOf(": ") + 1).strip());
      refused.initCause(e);
      throw refused;
    }
  }
}
