package io.swarm4j.internal.faults;

import io.swarm4j.model.Ip;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** On whose behalf relays call their destinations, by the socket they use. Thread-safe. */
final class Callers {
  private final Map<InetSocketAddress, Caller> bySocket = new ConcurrentHashMap<>();

  /**
   * A relay's socket.
   *
   * @param balanced hears, on the relay loop, which task the balancer has chosen
   */
  record Caller(Route route, Consumer<Peer> balanced) {}

  void put(InetSocketAddress socket, Caller caller) {
    bySocket.put(socket, caller);
  }

  void remove(InetSocketAddress socket) {
    bySocket.remove(socket);
  }

  /** The task that a port of 127.0.0.1 stands for; null if it stands for none. */
  @Nullable Ip taskAt(int machinePort) {
    Caller caller = at(new InetSocketAddress(RelayPort.ANY.getAddress(), machinePort));
    return caller == null ? null : caller.route().caller();
  }

  @Nullable Caller at(InetSocketAddress socket) {
    return bySocket.get(socket);
  }
}
