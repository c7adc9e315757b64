package io.swarm4j.network.internal.lb;

import io.netty.channel.IoHandlerFactory;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import org.slf4j.LoggerFactory;

/**
 * Creates the balancer's sockets and the I/O handlers that wait for their events.
 *
 * <p>Each socket gets the protocol family of its address, because a dual-stack socket bound to
 * 0.0.0.0 would also listen on IPv6.
 */
interface Transport {
  int BACKLOG = 4096;

  /**
   * Returns the epoll transport if the platform supports it and the JVM allows native access, and
   * the JDK's transport otherwise.
   */
  static Transport best() {
    if (!Transport.class.getModule().isNativeAccessEnabled()) {
      LoggerFactory.getLogger(Transport.class)
          .debug("Using the JDK's selector, because native epoll requires --enable-native-access");
      return new NioTransport();
    }
    if (Epoll.isAvailable()) {
      return new EpollTransport();
    }
    LoggerFactory.getLogger(Transport.class)
        .debug(
            "Using the JDK's selector, because native epoll is not available",
            Epoll.unavailabilityCause());
    return new NioTransport();
  }

  /** Returns the factory for the I/O handler with which an event loop waits for events. */
  IoHandlerFactory handlers();

  /** Opens a TCP socket that listens on the address. */
  ListenSocket listen(InetSocketAddress address) throws IOException;

  /** Opens an unconnected TCP socket for the family of the address, with TCP_NODELAY enabled. */
  StreamSocket open(InetSocketAddress address) throws IOException;

  /** Opens a UDP socket that is bound to a local address. */
  PacketSocket bindPacket(InetSocketAddress address) throws IOException;

  /**
   * Opens a UDP socket that is connected to the address, and so exchanges datagrams only with that
   * peer.
   */
  PacketSocket connectPacket(InetSocketAddress address) throws IOException;

  /**
   * Returns whether closing a registered socket must be delayed until after the event loop's next
   * select. The JDK's selector needs this delay, because it releases a cancelled socket only during
   * a select.
   */
  boolean closesAfterWait();

  static StandardProtocolFamily family(InetSocketAddress address) {
    return address.getAddress() instanceof Inet6Address
        ? StandardProtocolFamily.INET6
        : StandardProtocolFamily.INET;
  }
}
