package io.swarm4j.internal.faults;

import io.swarm4j.model.Ip;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Maps the local address of each relay's outgoing socket to the route that the socket serves. This
 * identifies the task behind a relayed connection or datagram. Thread-safe.
 */
final class RelaySockets {
  private final Map<InetSocketAddress, Caller> bySocket = new ConcurrentHashMap<>();

  /**
   * Describes the traffic that a relay sends through one outgoing socket.
   *
   * @param balanced receives the task to which the load balancer has assigned that traffic. It is
   *     called on the relay's event loop
   */
  record Caller(Route route, Consumer<Peer> balanced) {}

  void put(InetSocketAddress socket, Caller caller) {
    bySocket.put(socket, caller);
  }

  void remove(InetSocketAddress socket) {
    bySocket.remove(socket);
  }

  /**
   * Returns the address of the task that a relayed connection comes from, or null if it comes from
   * no task. A fault injection relay connects on the task's behalf, so the receiver sees only the
   * relay's port on 127.0.0.1. That port is {@code machinePort}.
   */
  @Nullable Ip taskAt(int machinePort) {
    Caller caller = at(new InetSocketAddress(RelayPort.ANY.getAddress(), machinePort));
    return caller == null ? null : caller.route().caller();
  }

  @Nullable Caller at(InetSocketAddress socket) {
    return bySocket.get(socket);
  }
}
