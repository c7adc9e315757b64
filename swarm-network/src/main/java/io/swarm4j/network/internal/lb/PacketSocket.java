package io.swarm4j.network.internal.lb;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A non-blocking UDP socket that is confined to one event loop. */
interface PacketSocket extends WatchedSocket {

  /**
   * Reads one datagram into a direct buffer and returns its sender, or returns null if no datagram
   * is pending.
   */
  @Nullable InetSocketAddress receive(ByteBuffer into) throws IOException;

  /**
   * Sends the content of a direct buffer as one datagram. The datagram is dropped if the send
   * buffer is full.
   */
  void send(ByteBuffer datagram, InetSocketAddress to) throws IOException;

  /**
   * Sends the content of a direct buffer as one datagram to the connected peer. The datagram is
   * dropped if the send buffer is full.
   */
  void send(ByteBuffer datagram) throws IOException;
}
