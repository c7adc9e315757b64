package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.model.PortSpec.Protocol;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * The name server that a Docker Engine runs within a container. Its own rules lead port 53 to the
 * ports on which it really listens.
 *
 * @param udpPort its port for datagrams
 * @param tcpPort its port for connections
 */
record EngineResolver(int udpPort, int tcpPort) {
  static final Ip ADDRESS = Ip.v4(127, 0, 0, 11);

  /** The one among the listeners of a container; empty if it has none. */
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
