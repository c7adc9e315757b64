package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.model.PortSpec.Protocol;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * The DNS resolver that a Docker Engine runs inside a container. The engine's own rules redirect
 * port 53 to the ports on which the resolver actually listens.
 *
 * @param udpPort the resolver's actual UDP port
 * @param tcpPort the resolver's actual TCP port
 */
record EngineResolver(int udpPort, int tcpPort) {
  static final Ip ADDRESS = Ip.v4(127, 0, 0, 11);

  /**
   * Finds the Docker Engine's DNS resolver among the listening sockets of a container. Returns an
   * empty optional if the container has no such resolver.
   */
  static Optional<EngineResolver> among(HostListeners listeners) {
    Map<Protocol, Integer> ports = new EnumMap<>(Protocol.class);
    listeners.sockets().stream()
        .filter(socket -> ADDRESS.equals(socket.address()))
        .forEach(socket -> ports.put(socket.protocol(), socket.port()));
    Integer udp = ports.get(Protocol.UDP);
    Integer tcp = ports.get(Protocol.TCP);
    return udp == null || tcp == null
        ? Optional.empty()
        : Optional.of(new EngineResolver(udp, tcp));
  }
}
