package io.swarm4j.internal.network;

import io.swarm4j.model.Ip;
import io.swarm4j.network.ports.PortAllocator;
import java.net.DatagramSocket;
import java.net.SocketException;
import org.jspecify.annotations.Nullable;

/**
 * Where a swarm begins to choose published ports if 127.0.0.1 is the only address. All swarms of
 * the machine share that address, and would otherwise choose the same ports. A lease is the last
 * UDP port of a hundred, so it ends with its process.
 *
 * @param socket null if nothing is leased
 */
record DynamicPortLease(int first, @Nullable DatagramSocket socket) implements AutoCloseable {
  static final DynamicPortLease NONE = new DynamicPortLease(PortAllocator.DYNAMIC_FIRST, null);

  private static final int SIZE = 100;

  /** The first ports that no other swarm has; {@link #NONE} if there are none. */
  static DynamicPortLease take() {
    for (int first = NONE.first; first + SIZE <= PortAllocator.DYNAMIC_LAST; first += SIZE) {
      try {
        return new DynamicPortLease(
            first, new DatagramSocket(first + SIZE - 1, Ip.v4(127, 0, 0, 1).toInetAddress()));
      } catch (SocketException taken) {
        // by another swarm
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
