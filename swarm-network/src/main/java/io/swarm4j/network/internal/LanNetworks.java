package io.swarm4j.network.internal;

import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.store.State;
import java.util.List;
import java.util.stream.Stream;

/** Finds the macvlan networks through which tasks join the LAN of their hosts. */
public final class LanNetworks {
  private LanNetworks() {}

  /** Checks whether a network exists and is on the LAN. */
  public static boolean isOnLan(State state, NetworkId id) {
    Network network = state.network(id);
    return network != null && network.onLan();
  }

  /** Returns the LAN networks that a spec names. A service of a named scope never has one. */
  public static List<Network> of(State state, String scope, ServiceSpec spec) {
    if (!scope.isEmpty() || spec.task().networks().isEmpty()) {
      return List.of();
    }
    return spec.task().networks().stream()
        .flatMap(wish -> Stream.ofNullable(NetworkLookup.find(state, wish.network())))
        .filter(Network::onLan)
        .distinct()
        .toList();
  }

  /** Checks whether a task joins the LAN, with an address from the swarm or from its engine. */
  public static boolean joins(State state, Task task) {
    Service service = state.service(task.serviceId());
    ServiceSpec spec = service == null ? null : service.specAt(task.specVersion());
    return spec != null && !of(state, task.scope(), spec).isEmpty();
  }
}
