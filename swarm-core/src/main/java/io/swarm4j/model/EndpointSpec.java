package io.swarm4j.model;

import java.util.List;

/**
 * Specifies how clients reach a service. See {@code docs/networking.md} in the manual.
 *
 * @param mode how the service's name resolves in DNS; null means {@link EndpointMode#VIP}
 * @param ports the ports to publish
 */
public record EndpointSpec(EndpointMode mode, List<PortSpec> ports) {

  /** Specifies how the name of a service resolves in DNS. */
  public enum EndpointMode {
    /**
     * The name resolves to one virtual IP address, whose connections are balanced across the tasks.
     */
    VIP,
    /**
     * The name resolves to the addresses of the individual tasks, which is known as DNS
     * round-robin.
     */
    DNSRR
  }

  /** The default endpoint spec, which has a virtual IP address and publishes no ports. */
  public static final EndpointSpec NONE = new EndpointSpec(EndpointMode.VIP, List.of());

  /**
   * Creates and validates an endpoint spec.
   *
   * @param mode how the service's name resolves in DNS; null means {@link EndpointMode#VIP}
   * @param ports the ports to publish
   * @throws InvalidSpecException if a port is published twice, or an ingress port is combined with
   *     {@link EndpointMode#DNSRR}
   */
  public EndpointSpec {
    mode = Copies.or(mode, EndpointMode.VIP);
    ports = Copies.list(ports);
    Check check = Check.of("EndpointSpec");
    List<PortSpec> fixed = ports.stream().filter(port -> port.published() != 0).toList();
    check.unique(
        fixed,
        port -> port.protocol() + "/" + port.published() + "/" + port.publishMode(),
        "ports");
    for (PortSpec port : ports) {
      check.that(
          mode != EndpointMode.DNSRR || port.publishMode() == PortSpec.PublishMode.HOST,
          Fault.Code.CONTRADICTION,
          "ports",
          port,
          "host mode: a port published with ingress mode can't be used with dnsrr mode");
    }
    check.orThrow();
  }

  /**
   * {@return an endpoint spec with a virtual IP address that publishes the given ports}
   *
   * @param ports the ports to publish
   * @throws InvalidSpecException if a port is published twice
   */
  public static EndpointSpec publish(PortSpec... ports) {
    return new EndpointSpec(EndpointMode.VIP, List.of(ports));
  }
}
