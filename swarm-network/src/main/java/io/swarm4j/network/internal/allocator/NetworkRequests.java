package io.swarm4j.network.internal.allocator;

import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.network.internal.LanNetworks;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The networks on which a service or its tasks need addresses.
 *
 * @param networks the networks, without duplicates and with the ingress network last
 * @param shortage the reason why the networks cannot be used, such as a network that does not
 *     exist; null if there is none
 */
record NetworkRequests(List<Wish> networks, @Nullable Shortage shortage) {
  static final NetworkRequests NONE = new NetworkRequests(List.of(), null);

  /**
   * A request for an address on one network, with the aliases and the optional fixed address from
   * the spec.
   */
  record Wish(NetworkId network, List<String> aliases, @Nullable Ip address) {}

  /** Returns the networks on which a service needs virtual addresses. */
  static NetworkRequests ofService(
      State scope, ServiceSpec spec, @Nullable NetworkId ingress, AllocatorOptions options) {
    boolean reached =
        NetworkLookup.publishesIngress(spec)
            || (options.addressForEveryNode() && isRouted(scope, spec));
    return of(scope, spec, reached ? ingress : null);
  }

  /**
   * Returns the networks on which a task needs addresses, apart from the default network of its
   * scope.
   *
   * <p>The kernel data plane isolates tenants from each other. A router is a service that serves
   * all tenants, such as a reverse proxy. Both a router and the tasks that it can reach need the
   * ingress network.
   */
  static NetworkRequests ofTask(
      State scope,
      Service service,
      ServiceSpec spec,
      @Nullable NetworkId ingress,
      AllocatorOptions options) {
    // A task needs an IP address if its service publishes any port, even a port in host mode.
    boolean needsAddress = options.addressForEveryTask() || !spec.endpoint().ports().isEmpty();
    boolean alone = needsAddress && spec.task().networks().isEmpty();
    boolean routed =
        options.addressForEveryNode()
            && ((NetworkLookup.isRouter(service) && !usesNodeLocalNetwork(scope, spec))
                || isRouted(scope, spec)
                || needsIngressBesideLan(scope, spec));
    return of(
        scope, spec, NetworkLookup.publishesIngress(spec) || alone || routed ? ingress : null);
  }

  /**
   * Returns whether the service needs addresses on the ingress network so that routers, such as
   * reverse proxies, can reach it. This applies only to the services of tenants. Such a service
   * needs the addresses if its tasks are on a non-internal network, or will join the default
   * network of their scope.
   */
  private static boolean isRouted(State scope, ServiceSpec spec) {
    return !scope.confinedTo().isEmpty()
        && (needsDefaultNetwork(scope, spec) || hasExternalNetwork(scope, spec));
  }

  /**
   * Returns whether the tasks of a tenant's service must join the default network of the tenant's
   * scope to get outbound connectivity. The usual routes are closed to them. They must not share
   * the Docker Engine's bridge with other scopes, and they cannot send outbound traffic through the
   * ingress network.
   */
  static boolean needsDefaultNetwork(State scope, ServiceSpec spec) {
    if (scope.confinedTo().isEmpty()
        || usesNodeLocalNetwork(scope, spec)
        || hasExternalNetwork(scope, spec)) {
      return false;
    }
    return !spec.endpoint().ports().isEmpty() || of(scope, spec, null).networks().isEmpty();
  }

  /**
   * Returns whether tasks on the LAN must also join the ingress network. A host cannot reach its
   * own macvlan interfaces, so published ports, probes and the name server need an overlay network.
   */
  private static boolean needsIngressBesideLan(State scope, ServiceSpec spec) {
    return !LanNetworks.of(scope, scope.confinedTo(), spec).isEmpty()
        && (!spec.endpoint().ports().isEmpty() || !hasExternalNetwork(scope, spec));
  }

  private static boolean hasExternalNetwork(State scope, ServiceSpec spec) {
    return of(scope, spec, null).networks().stream()
        .map(wish -> scope.network(wish.network()))
        .anyMatch(network -> network != null && !network.spec().internal() && !network.onLan());
  }

  /** Returns whether the spec refers to a built-in, node-local network such as {@code host}. */
  private static boolean usesNodeLocalNetwork(State scope, ServiceSpec spec) {
    return spec.task().networks().stream()
        .map(wish -> NetworkLookup.find(scope, wish.network()))
        .anyMatch(network -> network != null && scope.network(network.id()) == null);
  }

  /**
   * Returns a copy of this list of networks with one network added. The ingress network stays last
   * in the list.
   */
  NetworkRequests and(NetworkId further, @Nullable NetworkId ingress) {
    if (shortage != null || contains(networks, further)) {
      return this;
    }
    List<Wish> all = new ArrayList<>(networks);
    boolean before = ingress != null && contains(networks, ingress);
    all.add(all.size() - (before ? 1 : 0), new Wish(further, List.of(), null));
    return new NetworkRequests(List.copyOf(all), null);
  }

  /**
   * Returns the networks that a spec names, followed by the ingress network unless that is null.
   */
  static NetworkRequests of(State state, ServiceSpec spec, @Nullable NetworkId ingress) {
    List<NetworkAttachmentSpec> asked = spec.task().networks();
    if (asked.isEmpty() && ingress == null) {
      return NONE;
    }
    List<Wish> wishes = new ArrayList<>(asked.size() + 1);
    for (NetworkAttachmentSpec wish : asked) {
      Network network = NetworkLookup.find(state, wish.network());
      if (network == null) {
        return new NetworkRequests(
            List.of(),
            Shortage.ofNetworks("network", "network '" + wish.network() + "' does not exist"));
      }
      if (NetworkLookup.hasAddresses(network) && !contains(wishes, network.id())) {
        wishes.add(new Wish(network.id(), wish.aliases(), wish.address()));
      }
    }
    if (ingress != null && !contains(wishes, ingress)) {
      wishes.add(new Wish(ingress, List.of(), null));
    }
    return new NetworkRequests(List.copyOf(wishes), null);
  }

  private static boolean contains(List<Wish> wishes, NetworkId network) {
    return wishes.stream().anyMatch(wish -> wish.network().equals(network));
  }
}
