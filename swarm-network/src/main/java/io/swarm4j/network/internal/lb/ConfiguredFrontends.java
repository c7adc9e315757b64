package io.swarm4j.network.internal.lb;

import io.swarm4j.network.internal.lb.BalancerReconciler.Bind;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The current configuration of a balancer, indexed so that a difference can be validated and
 * applied without visiting the other frontends. This class is confined to the control loop.
 */
final class ConfiguredFrontends {
  private final Map<String, Frontend> byId = new LinkedHashMap<>();
  private final Map<Bind, Frontend> byBind = new HashMap<>();
  private final Map<String, Integer> usesOfBackend = new HashMap<>();

  List<Frontend> all() {
    return List.copyOf(byId.values());
  }

  boolean hasBackend(String id) {
    return usesOfBackend.containsKey(id);
  }

  /**
   * Applies a difference, or changes nothing if the result would be invalid.
   *
   * @throws io.swarm4j.model.InvalidSpecException for the conflicts that {@link BalancerConfig}
   *     rejects
   */
  void apply(FrontendDifference difference) {
    requireNoConflict(difference);
    for (Frontend gone : difference.gone()) {
      byId.remove(gone.id());
      gone.binds().forEach(address -> byBind.remove(Bind.of(gone, address)));
      for (Backend backend : gone.backends()) {
        usesOfBackend.computeIfPresent(backend.id(), (_, uses) -> uses == 1 ? null : uses - 1);
      }
    }
    for (Frontend added : difference.added()) {
      byId.put(added.id(), added);
      added.binds().forEach(address -> byBind.put(Bind.of(added, address), added));
      added.backends().forEach(backend -> usesOfBackend.merge(backend.id(), 1, Integer::sum));
    }
  }

  private void requireNoConflict(FrontendDifference difference) {
    Map<String, Frontend> rivals = new LinkedHashMap<>();
    for (Frontend added : difference.added()) {
      rivals.computeIfAbsent(added.id(), byId::get);
      for (InetSocketAddress address : added.binds()) {
        Frontend owner = byBind.get(Bind.of(added, address));
        if (owner != null) {
          rivals.put(owner.id(), owner);
        }
      }
    }
    difference.gone().forEach(gone -> rivals.remove(gone.id()));
    if (!rivals.isEmpty()) {
      List<Frontend> together = new ArrayList<>(rivals.values());
      together.addAll(difference.added());
      var _ = new BalancerConfig(0, together); // Throws an exception that names the conflicts.
    }
  }
}
