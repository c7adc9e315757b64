package io.swarm4j.internal.network;

import io.swarm4j.model.Ip;
import io.swarm4j.network.internal.dataplane.LoopbackLease;
import io.swarm4j.network.internal.ports.PortAllocator;
import java.net.DatagramSocket;
import java.net.SocketException;
import org.jspecify.annotations.Nullable;

/**
 * Reserves a block of 100 dynamically assigned published ports for a swarm that publishes on
 * 127.0.0.1, either on request or because the machine has no other loopback address. All such
 * swarms share that address, and would otherwise choose the same ports.
 *
 * <p>The block is reserved by binding its last port for UDP, so the reservation ends when the
 * process exits. Where possible, the socket uses another loopback address, so that the last port
 * remains usable.
 *
 * @param first the first port of the block
 * @param socket the socket that holds the reservation, or null if no block is reserved
 */
record DynamicPortLease(int first, @Nullable DatagramSocket socket) implements AutoCloseable {
  static final DynamicPortLease NONE = new DynamicPortLease(PortAllocator.DYNAMIC_FIRST, null);

  private static final int SIZE = 100;

  /**
   * Reserves the first block of ports that no other swarm holds. Returns {@link #NONE} if all
   * blocks are taken.
   */
  static DynamicPortLease take() {
    Ip address = Ip.v4(127, 0, 0, LoopbackLease.isSupported() ? 2 : 1);
    for (int first = NONE.first; first + SIZE <= PortAllocator.DYNAMIC_LAST; first += SIZE) {
      try {
        return new DynamicPortLease(
            first, new DatagramSocket(first + SIZE - 1, address.toInetAddress()));
      } catch (SocketException taken) {
        // Another swarm holds this block, so try the next block.
      }
    }
    return NONE;
  }

  @Override
  public void close() {
    if (socket != null) {
      socket.close();
    }
  }
}
