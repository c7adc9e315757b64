package io.swarm4j.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The published ports and virtual IP addresses that the swarm has allocated to a service.
 *
 * @param ports the published ports, including the numbers of dynamically assigned ports
 * @param virtualIps one virtual address for each network of the service, or an empty list in DNS
 *     round-robin mode
 */
public record Endpoint(List<PortSpec> ports, List<VirtualIp> virtualIps) {

  /** An endpoint without any ports or addresses. */
  public static final Endpoint NONE = new Endpoint(List.of(), List.of());

  /**
   * Creates an endpoint. Null lists are treated as empty.
   *
   * @param ports the published ports, including the numbers of dynamically assigned ports
   * @param virtualIps one virtual address for each network of the service, or an empty list in DNS
   *     round-robin mode
   */
  public Endpoint {
    ports = Copies.list(ports);
    virtualIps = Copies.list(virtualIps);
  }

  /**
   * {@return the service's virtual IP address on the given network, or null if it has no address
   * there}
   *
   * @param network the id of the network
   */
  public @Nullable Ip virtualIp(NetworkId network) {
    for (VirtualIp vip : virtualIps) {
      if (vip.network().equals(network)) {
        return vip.address();
      }
    }
    return null;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Endpoint that
        && ports.equals(that.ports)
        && virtualIps.equals(that.virtualIps);
  }

  /**
   * The virtual IP address of a service on one network.
   *
   * @param network the id of the network
   * @param address the address, whose connections are balanced across the service's tasks
   */
  public record VirtualIp(NetworkId network, Ip address) {}
}
