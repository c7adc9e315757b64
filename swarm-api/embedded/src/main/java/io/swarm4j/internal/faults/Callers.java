package io.swarm4j.internal.faults;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** On whose behalf relays call their destinations, by the socket they use. Relay loop only. */
final class Callers {
  private final Map<InetSocketAddress, Caller> bySocket = new HashMap<>();

  /**
   * A relay's socket.
   *
   * @param balanced hears which task the balancer has chosen
   */
  record Caller(Route route, Consumer<Peer> balanced) {}

  void put(InetSocketAddress socket, Caller caller) {
    bySocket.put(socket, caller);
  }

  void remove(InetSocketAddress socket) {
    bySocket.remove(socket);
  }

  @Nullable Caller at(InetSocketAddress socket) {
    return bySocket.get(socket);
  }
}
