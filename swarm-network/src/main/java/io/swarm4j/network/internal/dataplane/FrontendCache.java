package io.swarm4j.network.internal.dataplane;

import io.swarm4j.model.Ip;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.network.internal.endpoint.EndpointTable;
import io.swarm4j.network.internal.endpoint.ServiceFrontend;
import io.swarm4j.network.internal.lb.Frontend;
import io.swarm4j.store.Change;
import io.swarm4j.store.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the frontends that earlier {@linkplain FrontendPlan plans} have built, and selects the
 * services that the next plan must cover. This class is used on the data plane's loop, and is not
 * thread-safe.
 */
final class FrontendCache {
  /**
   * The work of one plan.
   *
   * @param whole whether the plan covers all services
   * @param places the ports to plan, ordered by service id
   * @param replaced the former frontends of the covered services, if the plan is not whole
   */
  record Selection(boolean whole, List<ServiceFrontend> places, List<Frontend> replaced) {}

  private record Built(ServiceFrontend place, List<Frontend> frontends) {}

  private final Map<ServiceId, List<Built>> built = new HashMap<>();
  private final Set<ServiceId> outdated = new TreeSet<>();
  private final Map<Integer, Set<ServiceId>> usersOfHostPort = new HashMap<>();

  /**
   * The addresses of local tasks outside the loopback network, which the machine can lose without a
   * commit.
   */
  private final Map<ServiceId, Set<Ip>> losable = new LinkedHashMap<>();

  private boolean allOutdated = true;
  private Set<ServiceId> down = Set.of();
  private List<Map.Entry<NodeId, String>> addresses = List.of();
  private Set<NodeId> elsewhere = Set.of();
  private @Nullable NodeId firstLocal;

  /**
   * Applies changes to the table, marks the affected services, and returns whether the table
   * changed.
   */
  boolean follow(List<Change> changes, View view, EndpointTable endpoints) {
    for (Change change : changes) {
      if (change.latest() instanceof Task task && built.containsKey(task.serviceId())) {
        invalidate(task.serviceId());
      } else if (change.latest() instanceof Service service && built.containsKey(service.id())) {
        invalidate(service.id());
      }
    }
    Set<ServiceId> changed = endpoints.apply(changes, view);
    outdated.addAll(changed);
    return !changed.isEmpty();
  }

  void invalidate(ServiceId service) {
    outdated.add(service);
  }

  /**
   * Discards all frontends if they were built for other nodes.
   *
   * @param newAddresses the addresses on which this machine opens the nodes' published ports
   * @param newElsewhere the nodes on other machines
   * @param newFirstLocal the node whose ports are also opened on this machine's outside addresses
   */
  void useNodes(
      Map<NodeId, String> newAddresses, Set<NodeId> newElsewhere, @Nullable NodeId newFirstLocal) {
    List<Map.Entry<NodeId, String>> inOrder = List.copyOf(newAddresses.entrySet());
    if (!inOrder.equals(addresses)
        || !newElsewhere.equals(elsewhere)
        || !Objects.equals(newFirstLocal, firstLocal)) {
      clear();
      addresses = inOrder;
      elsewhere = newElsewhere;
      firstLocal = newFirstLocal;
    }
  }

  /**
   * Selects the outdated services and forgets their frontends.
   *
   * @param nowDown the services whose published ports must stay closed
   * @param held tests whether an address belongs to this machine
   */
  Selection select(EndpointTable endpoints, Set<ServiceId> nowDown, Predicate<Ip> held) {
    if (!nowDown.equals(down)) {
      outdated.addAll(down);
      outdated.addAll(nowDown);
      down = Set.copyOf(nowDown);
    }
    if (allOutdated) {
      allOutdated = false;
      outdated.clear();
      return new Selection(true, endpoints.frontends(), List.of());
    }
    losable.forEach((service, ips) -> {
      if (!ips.stream().allMatch(held)) {
        invalidate(service);
      }
    });
    invalidateRivalsForHostPorts(endpoints);
    List<ServiceFrontend> places = new ArrayList<>();
    List<Frontend> replaced = new ArrayList<>();
    for (ServiceId service : outdated) {
      places.addAll(endpoints.frontends(service));
      losable.remove(service);
      for (Built former : Objects.requireNonNullElse(built.remove(service), List.<Built>of())) {
        replaced.addAll(former.frontends);
        Set<ServiceId> users = usersOfHostPort.get(former.place.port());
        if (users != null && users.remove(service) && users.isEmpty()) {
          usersOfHostPort.remove(former.place.port());
        }
      }
    }
    outdated.clear();
    return new Selection(false, places, replaced);
  }

  /**
   * Marks the services that share a host-mode port with an outdated service, so that the plan sees
   * their conflicts.
   */
  private void invalidateRivalsForHostPorts(EndpointTable endpoints) {
    Queue<ServiceId> unvisited = new ArrayDeque<>(outdated);
    while (!unvisited.isEmpty()) {
      for (ServiceFrontend place : endpoints.frontends(unvisited.remove())) {
        if (place.kind() == ServiceFrontend.Kind.HOST) {
          for (ServiceId rival : usersOfHostPort.getOrDefault(place.port(), Set.of())) {
            if (outdated.add(rival)) {
              unvisited.add(rival);
            }
          }
        }
      }
    }
  }

  void put(ServiceFrontend place, List<Frontend> frontends) {
    ServiceId service = place.service();
    built
        .computeIfAbsent(service, _ -> new ArrayList<>())
        .add(new Built(place, List.copyOf(frontends)));
    if (place.kind() == ServiceFrontend.Kind.HOST) {
      usersOfHostPort.computeIfAbsent(place.port(), _ -> new HashSet<>()).add(service);
    }
    for (ServiceFrontend.Backend backend : place.backends()) {
      if (!elsewhere.contains(backend.node()) && !AddressPlan.isLoopback(backend.address())) {
        losable.computeIfAbsent(service, _ -> new HashSet<>()).add(backend.address());
      }
    }
  }

  int size() {
    return built.size() + usersOfHostPort.size() + losable.size() + outdated.size();
  }

  /** Makes the next plan whole. */
  void clear() {
    built.clear();
    usersOfHostPort.clear();
    losable.clear();
    allOutdated = true;
  }
}
