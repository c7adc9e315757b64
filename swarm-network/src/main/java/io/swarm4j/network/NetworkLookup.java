package io.swarm4j.network;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.BuiltInNetworks;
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
import io.swarm4j.store.State;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Small questions about networks that the allocator, discovery and admission ask alike. */
public final class NetworkLookup {
  /** The subnet that a new swarm asks for its ingress network, unless that is on loopback. */
  public static final Subnet USUAL_INGRESS = Subnet.parse("10.255.0.0/16");

  /** With the value {@code true}, it makes a service of the default scope a router. */
  public static final String ROUTER_LABEL = "swarm4j.scopes.router";

  /** The network of a scope that its tasks are on in the kernel's data plane if they name none. */
  public static final String DEFAULT_OF_SCOPE = "default";

  /** Drivers whose networks are a matter of each node alone. */
  private static final Set<String> NODE_LOCAL =
      Set.of("host", "bridge", "none", "null", "macvlan", "ipvlan");

  private static final String BRIDGE = "bridge";

  /** Length of the ids that lists show. */
  private static final int SHORT_ID = 12;

  private NetworkLookup() {}

  /**
   * The network that a spec refers to by id or name, {@link BuiltInNetworks} included; null if
   * there is none.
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

  /** Whether a client names a network, or gives at least as much of its id as lists show. */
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

  /** The network that carries published ports; null if there is none. */
  public static @Nullable Network ingress(State state) {
    for (Network network : state.networks()) {
      if (network.spec().ingress()) {
        return network;
      }
    }
    return null;
  }

  /** Whether the swarm gives out this network's addresses; false for those that each node keeps. */
  public static boolean hasAddresses(Network network) {
    return hasAddresses(network.spec());
  }

  /**
   * The same of a network that is about to be. Stack files that were written for a single engine
   * ask for the driver {@code bridge}; what they mean is a network of their own.
   */
  public static boolean hasAddresses(NetworkSpec spec) {
    return !NODE_LOCAL.contains(spec.driver())
        || (spec.driver().equals(BRIDGE) && BuiltInNetworks.find(spec.name()) == null);
  }

  /**
   * The node's own network that a task runs on, such as {@code host}; null if it is on none.
   *
   * @param spec what the task runs
   */
  public static @Nullable Network ofNode(Task task, ServiceSpec spec) {
    long given = task.attachments().stream().map(Attachment::network).distinct().count();
    if (given > (publishesIngress(spec) ? 1 : 0)) {
      return null; // the swarm has networks for it, whatever their names are
    }
    return spec.task().networks().stream()
        .map(wish -> BuiltInNetworks.find(wish.network()))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /** Whether a service may call those of all scopes. */
  public static boolean isRouter(Service service) {
    return service.scope().isEmpty()
        && !service.isRemoved()
        && "true".equals(service.spec().labels().get(ROUTER_LABEL));
  }

  /** Whether a service publishes a port on every node. */
  public static boolean publishesIngress(ServiceSpec spec) {
    return spec.endpoint().ports().stream()
        .anyMatch(port -> port.publishMode() == PublishMode.INGRESS);
  }
}
