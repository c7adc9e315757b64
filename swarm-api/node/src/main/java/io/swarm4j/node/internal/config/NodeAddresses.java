package io.swarm4j.node.internal.config;

import io.swarm4j.model.internal.AddressTexts;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The listen, advertise and data path addresses of a node. Until {@link AddressSelection} has
 * resolved them, a host may be the name of a network interface.
 *
 * @param listen the address on which the node listens for other nodes, or null for {@link
 *     #ANYWHERE}
 * @param advertise the address at which other nodes reach this node, or null to derive it; port 0
 *     means the listen port
 * @param dataAddress the address to which other nodes send the traffic of tasks, or null to use the
 *     advertise address
 */
public record NodeAddresses(
    @Nullable HostPort listen, @Nullable HostPort advertise, @Nullable String dataAddress) {
  /** An instance in which all three addresses are unset, so that their defaults apply. */
  static final NodeAddresses NONE = new NodeAddresses(null, null, null);

  private static final HostPort ANYWHERE = new HostPort("0.0.0.0", HostPort.DEFAULT_PORT);
  private static final Set<String> ANY = Set.of("0.0.0.0", "::", "*");

  /** Returns a copy in which each argument that is not null replaces the current address. */
  NodeAddresses with(
      @Nullable String newListen, @Nullable String newAdvertise, @Nullable String newDataAddress) {
    return new NodeAddresses(
        newListen == null ? listen : HostPort.parse(newListen, listener().port()),
        newAdvertise == null ? advertise : HostPort.parse(newAdvertise, 0),
        newDataAddress == null ? dataAddress : newDataAddress);
  }

  /** Returns a copy whose listen and advertise addresses have their canonical spelling. */
  NodeAddresses canonical() {
    return new NodeAddresses(
        listen == null ? null : listen.canonical(),
        advertise == null ? null : advertise.canonical(),
        dataAddress);
  }

  /** Returns the listen address, which is {@code 0.0.0.0:2377} by default. */
  HostPort listener() {
    return listen == null ? ANYWHERE : listen;
  }

  /** Returns whether the node listens on all addresses of its host. */
  public boolean listensAnywhere() {
    return ANY.contains(AddressTexts.canonical(listener().host()));
  }

  /** Returns the host part of the advertise address, or null if no advertise address is set. */
  @Nullable String advertisedHost() {
    return advertise == null ? null : advertise.host();
  }
}
