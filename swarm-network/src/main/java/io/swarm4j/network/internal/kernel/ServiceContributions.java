package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.TaskId;
import io.swarm4j.network.internal.endpoint.EndpointTable;
import io.swarm4j.network.internal.kernel.KernelConfig.PublishedPort;
import io.swarm4j.network.internal.kernel.KernelConfig.VirtualService;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Computes the part of a node's kernel configuration that comes from services, such as their
 * virtual addresses and published ports. The result is cached for each service, so a change of the
 * swarm's state recomputes only the affected services. The cached objects of the other services are
 * reused. This class is not thread-safe.
 */
final class ServiceContributions {
  private final NodeId node;
  private final EndpointTable endpoints;
  private final TreeMap<ServiceId, ServiceContribution> shares = new TreeMap<>();
  private final Map<Set<NetworkId>, List<VirtualService>> virtual = new HashMap<>();
  private Map<String, List<Ip>> interfaces = Map.of();
  private Withdrawals withdrawals = Withdrawals.NONE;
  private State state;
  private @Nullable List<PublishedPort> published;
  private @Nullable List<PublishedPort> mesh;
  private @Nullable Map<NetworkId, List<VirtualService>> byNetwork;

  ServiceContributions(NodeId node, State state) {
    this.node = node;
    this.state = state;
    this.endpoints = EndpointTable.of(state);
  }

  void reset(State state) {
    this.state = state;
    endpoints.reset(state);
    withdrawals = withdrawals.withCrashedOf(state, node);
    reset();
  }

  private void reset() {
    shares.clear();
    forget();
    endpoints.frontends().forEach(place -> shares.computeIfAbsent(place.service(), this::share));
  }

  private void forget() {
    virtual.clear();
    published = null;
    mesh = null;
    byNetwork = null;
  }

  private ServiceContribution share(ServiceId service) {
    return ServiceContribution.of(
        endpoints.frontends(service), node, interfaces, state, withdrawals);
  }

  /**
   * Recomputes the published ports and virtual addresses of the services that the changes affect.
   * Returns whether they have changed for any service.
   */
  boolean apply(List<Change> changes, State state) {
    this.state = state;
    boolean changed = false;
    for (ServiceId service : endpoints.apply(changes, state)) {
      ServiceContribution now = share(service);
      ServiceContribution before =
          endpoints.frontends(service).isEmpty()
              ? shares.remove(service)
              : shares.put(service, now);
      if (!now.equals(before)) {
        forget();
        changed = true;
      }
    }
    if (changes.stream().anyMatch(Withdrawals::concerns)) {
      withdrawals = withdrawals.withCrashedOf(state, node);
      reset();
      return true;
    }
    return changed;
  }

  /** Sets the tasks that do not answer this node's probes. */
  void setSilent(Set<TaskId> tasks) {
    withdrawals = withdrawals.withSilent(tasks);
    reset();
  }

  /** Sets the node's interfaces and their addresses, and returns whether they have changed. */
  boolean setInterfaces(Map<String, List<Ip>> found) {
    boolean changed = !found.equals(interfaces);
    if (changed) {
      interfaces = found;
      reset();
    }
    return changed;
  }

  /** Returns the published ports that are open on the node. */
  List<PublishedPort> published() {
    List<PublishedPort> all = published;
    if (all == null) {
      all = shares.values().stream().flatMap(share -> share.published().stream()).toList();
      published = all;
    }
    return all;
  }

  /**
   * Returns the ports that services publish on all addresses of all nodes. The returned entries do
   * not list the tasks to which the ports forward connections.
   */
  List<PublishedPort> mesh() {
    List<PublishedPort> all = mesh;
    if (all == null) {
      all = List.copyOf(shares.values().stream().flatMap(share -> share.mesh().stream()).toList());
      mesh = all;
    }
    return all;
  }

  /**
   * Returns the virtual addresses of the services on the given networks. The result is cached, so
   * calls with the same networks return the identical list until a service changes.
   */
  List<VirtualService> virtual(Set<NetworkId> networks) {
    return virtual.computeIfAbsent(networks, this::find);
  }

  private List<VirtualService> find(Set<NetworkId> networks) {
    List<VirtualService> found = new ArrayList<>();
    networks.forEach(network -> found.addAll(byNetwork().getOrDefault(network, List.of())));
    return List.copyOf(found);
  }

  private Map<NetworkId, List<VirtualService>> byNetwork() {
    if (byNetwork == null) {
      Map<NetworkId, List<VirtualService>> all = new HashMap<>();
      for (ServiceContribution share : shares.values()) {
        share
            .virtual()
            .forEach((id, own) -> all.computeIfAbsent(id, _ -> new ArrayList<>()).addAll(own));
      }
      byNetwork = all;
    }
    return byNetwork;
  }

  Set<MissingInterface> missing() {
    Set<MissingInterface> missing = new LinkedHashSet<>();
    shares.values().forEach(share -> missing.addAll(share.missing()));
    return missing;
  }
}
