package io.swarm4j.network.internal;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Id;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.BuiltInNetworks;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.ServiceIndex;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Network lookups and predicates that the allocator, service discovery and admission share.
 *
 * @since 0.2.0
 */
public final class NetworkLookup {
  /**
   * The subnet that a new swarm requests for its ingress network, unless the swarm uses loopback
   * addresses.
   */
  public static final Subnet USUAL_INGRESS = Subnet.parse("10.255.0.0/16");

  /**
   * The service label that, with the value {@code true}, makes a service of the default scope a
   * router. A router may connect to the services of all scopes.
   *
   * @since 0.3.0
   */
  public static final String ROUTER_LABEL = "swarm4j.scopes.router";

  /**
   * The name of the network that a named scope's tasks join in the kernel data plane if their spec
   * lists no network.
   *
   * @since 0.3.0
   */
  public static final String DEFAULT_OF_SCOPE = ServiceIndex.DEFAULT_NETWORK;

  /** The drivers whose networks are local to each node instead of spanning the swarm. */
  private static final Set<String> NODE_LOCAL =
      Set.of("host", "bridge", "none", "null", "macvlan", "ipvlan");

  private static final String BRIDGE = "bridge";

  /** The length of the abbreviated ids that listings such as {@code docker network ls} show. */
  private static final int SHORT_ID = 12;

  private NetworkLookup() {}

  /**
   * Returns the network with the given id or name, or null if there is none. The search includes
   * the {@link BuiltInNetworks}.
   */
  public static @Nullable Network find(State state, String reference) {
    if (reference.length() == Id.TEXT_LENGTH) {
      Network byId = byId(state, reference);
      if (byId != null) {
        return byId;
      }
    }
    Network named = state.networkNamed(reference);
    return named == null ? BuiltInNetworks.find(reference) : named;
  }

  /**
   * Returns whether the reference is the network's name, or a prefix of its id with at least 12
   * characters.
   */
  public static boolean isMeant(Network network, String reference) {
    return network.name().equals(reference)
        || (reference.length() >= SHORT_ID && network.id().toString().startsWith(reference));
  }

  private static @Nullable Network byId(State state, String text) {
    try {
      return state.network(NetworkId.parse(text));
    } catch (InvalidSpecException aName) {
      return null;
    }
  }

  /**
   * Returns the ingress network, which carries the traffic of published ports, or null if there is
   * none.
   */
  public static @Nullable Network ingress(State state) {
    Network usual = state.networkNamed("ingress");
    if (usual != null && usual.spec().ingress()) {
      return usual;
    }
    for (Network network : state.networks()) {
      if (network.spec().ingress()) {
        return network;
      }
    }
    return null;
  }

  /**
   * Returns whether the swarm allocates the addresses of the network. This is false for node-local
   * networks such as {@code host}.
   */
  public static boolean hasAddresses(Network network) {
    return network.onLan() ? !network.spec().pools().isEmpty() : hasAddresses(network.spec());
  }

  /**
   * Returns whether the swarm allocates the IP addresses of a network with this spec, instead of
   * leaving them to each node.
   *
   * <p>The result is true for a user-created network with the driver {@code bridge}, which is
   * treated as a swarm-wide network. Compose files that were written for a single engine name that
   * driver when they just need a private network.
   */
  public static boolean hasAddresses(NetworkSpec spec) {
    return !NODE_LOCAL.contains(spec.driver())
        || (spec.driver().equals(BRIDGE) && BuiltInNetworks.find(spec.name()) == null);
  }

  /**
   * Returns the built-in, node-local network that a task runs on, such as {@code host}, or null if
   * the task uses none.
   *
   * @param spec the version of the service spec that the task runs
   */
  public static @Nullable Network ofNode(Task task, ServiceSpec spec) {
    long given = task.attachments().stream().map(Attachment::network).distinct().count();
    if (given > (publishesIngress(spec) ? 1 : 0)) {
      // Returns null because the task has addresses on swarm networks. This shows that the names in
      // its spec refer to swarm networks, even if one of them is also the name of a built-in
      // network.
      return null;
    }
    return spec.task().networks().stream()
        .map(wish -> BuiltInNetworks.find(wish.network()))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns whether the service is a router, which may connect to the services of all scopes. A
   * router is a service of the default scope that has the label {@link #ROUTER_LABEL} and is not
   * removed.
   *
   * @since 0.3.0
   */
  public static boolean isRouter(Service service) {
    return service.scope().isEmpty()
        && !service.isRemoved()
        && "true".equals(service.spec().labels().get(ROUTER_LABEL));
  }

  /**
   * Returns whether the spec publishes at least one port in ingress mode, that is, on every node.
   */
  public static boolean publishesIngress(ServiceSpec spec) {
    return spec.endpoint().ports().stream()
        .anyMatch(port -> port.publishMode() == PublishMode.INGRESS);
  }
}
