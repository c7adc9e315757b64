package io.swarm4j.network;

import io.swarm4j.model.Network;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.State;
import org.jspecify.annotations.Nullable;

/**
 * The former name of {@link NetworkLookup}.
 *
 * @deprecated use {@link NetworkLookup}
 */
@Deprecated
public final class Networks {
  private Networks() {}

  /** Returns the network with the given id or name, or null if there is none. */
  public static @Nullable Network find(State state, String reference) {
    return NetworkLookup.find(state, reference);
  }

  /**
   * Returns the ingress network, which carries the traffic of published ports, or null if there is
   * none.
   */
  public static @Nullable Network ingress(State state) {
    return NetworkLookup.ingress(state);
  }

  /**
   * Returns whether the swarm allocates the addresses of the network. This is false for node-local
   * networks such as {@code host}.
   */
  public static boolean hasAddresses(Network network) {
    return NetworkLookup.hasAddresses(network);
  }

  /**
   * Returns whether the spec publishes at least one port in ingress mode, that is, on every node.
   */
  public static boolean publishesIngress(ServiceSpec spec) {
    return NetworkLookup.publishesIngress(spec);
  }
}
