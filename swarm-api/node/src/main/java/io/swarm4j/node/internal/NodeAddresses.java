package io.swarm4j.node.internal;

import io.swarm4j.node.EntryOptions;
import io.swarm4j.node.internal.rpc.HostPort;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The listen, advertise and data path addresses of a node. Before {@link AddressSelection} has
 * settled them, a host may be the name of an interface.
 *
 * @param listen where it listens for other nodes; null for {@link #ANYWHERE}
 * @param advertise where they find it; null to derive it. Port 0 is that of the listener
 * @param dataAddress where they send the traffic of tasks; null for the advertised one
 */
public record NodeAddresses(
    @Nullable HostPort listen, @Nullable HostPort advertise, @Nullable String dataAddress) {
  /** Nothing is named. */
  static final NodeAddresses NONE = new NodeAddresses(null, null, null);

  private static final HostPort ANYWHERE = new HostPort("0.0.0.0", HostPort.DEFAULT_PORT);
  private static final Set<String> ANY = Set.of("0.0.0.0", "::", "*");

  /** The same, but for what is told otherwise. */
  NodeAddresses with(EntryOptions options) {
    return new NodeAddresses(
        options.listen() == null ? listen : HostPort.parse(options.listen(), listener().port()),
        options.advertise() == null ? advertise : HostPort.parse(options.advertise(), 0),
        options.dataAddress() == null ? dataAddress : options.dataAddress());
  }

  /** Where it listens, named or not. */
  HostPort listener() {
    return listen == null ? ANYWHERE : listen;
  }

  /** Whether it listens on all addresses of its host. */
  public boolean listensAnywhere() {
    return ANY.contains(listener().host());
  }

  /** The host to advertise; null if that is not settled. */
  @Nullable String advertisedHost() {
    return advertise == null ? null : advertise.host();
  }
}
