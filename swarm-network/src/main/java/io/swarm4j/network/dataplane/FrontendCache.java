package io.swarm4j.network.dataplane;

import io.swarm4j.model.Network;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.network.endpoint.EndpointTable;
import io.swarm4j.network.endpoint.ServiceFrontend;
import io.swarm4j.network.lb.Frontend;
import io.swarm4j.store.Change;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the balancer's frontends from one {@link FrontendPlan} to the next, so that a plan builds
 * only the frontends of the services that have changed. The balancer, in turn, skips each frontend
 * that is the same instance as in its previous configuration.
 *
 * <p>The keys are the instances in an {@link EndpointTable}. This class is used on the data plane's
 * loop, and is not thread-safe.
 */
final class FrontendCache {
  private final IdentityHashMap<ServiceFrontend, List<Frontend>> built = new IdentityHashMap<>();
  private List<Map.Entry<NodeId, String>> addresses = List.of();
  private Set<NodeId> elsewhere = Set.of();
  private @Nullable NodeId firstLocal;

  /**
   * Discards the frontends that the changes may affect. Call this method before the table applies
   * the changes, because the table then replaces the keys.
   */
  void invalidate(List<Change> changes, EndpointTable endpoints) {
    for (Change change : changes) {
      if (change.latest() instanceof Task task) {
        endpoints.frontends(task.serviceId()).forEach(built::remove);
      } else if (change.latest() instanceof Service service) {
        endpoints.frontends(service.id()).forEach(built::remove);
      } else if (change.latest() instanceof Network) {
        clear();
      }
    }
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

  @Nullable List<Frontend> get(ServiceFrontend place) {
    return built.get(place);
  }

  void put(ServiceFrontend place, List<Frontend> frontends) {
    built.put(place, List.copyOf(frontends));
  }

  int size() {
    return built.size();
  }

  void clear() {
    built.clear();
  }
}
