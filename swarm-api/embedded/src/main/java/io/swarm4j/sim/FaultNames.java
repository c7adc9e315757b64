package io.swarm4j.sim;

import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.ServiceNames;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Resolves the names in the faults of one simulation, and reports those that have never matched. An
 * unknown name is no error at once, because a script may name a machine or service that exists only
 * for a part of the run.
 */
final class FaultNames {
  private final SimulatedCluster cluster;
  private final Set<String> matched = new HashSet<>();
  private final Map<String, String> remedies = new TreeMap<>();

  FaultNames(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /** Removes the optional prefix {@code node:}. */
  static String machine(String name) {
    return name.replaceFirst("^node:", "");
  }

  /** Records that a machine exists, so that a fault after its removal is no error. */
  void exists(String machine) {
    matched.add("the machine '" + machine + "'");
  }

  boolean hasMachine(String name) {
    List<String> machines = cluster.machines();
    return record(
        "the machine '" + name + "'", machines.contains(name), () -> "name one of " + machines);
  }

  /**
   * Returns the tasks of a service such as {@code shop_db} or {@code db}, or of a slot such as
   * {@code db.2}.
   */
  List<Task> tasks(String name) {
    View view = cluster.view();
    String plain = name.replaceFirst("^service:", "");
    int dot = plain.lastIndexOf('.');
    boolean isSlot = dot >= 0 && services(view, plain).isEmpty();
    List<Service> found = services(view, isSlot ? plain.substring(0, dot) : plain);
    List<Task> tasks =
        found.size() != 1
            ? List.of()
            : view.tasksOf(found.getFirst().id()).stream()
                .filter(task -> !isSlot || isIn(task, plain.substring(dot + 1)))
                .toList();
    record(
        "the service or slot '" + name + "'",
        isSlot ? !tasks.isEmpty() : found.size() == 1,
        () ->
            found.size() > 1
                ? "the name is ambiguous, so write one of " + names(found)
                : "name one of " + names(view.services()) + ", or a slot such as web.2");
    return tasks;
  }

  private boolean isIn(Task task, String slot) {
    return task.slot()
        .toString()
        .equals(cluster.machines().contains(slot) ? cluster.node(slot).toString() : slot);
  }

  private static List<Service> services(View view, String name) {
    int slash = name.indexOf('/');
    return ServiceNames.matching(
        view.in(slash < 0 ? "" : name.substring(0, slash)), name.substring(slash + 1));
  }

  private static List<String> names(List<Service> services) {
    return services.stream().map(Service::qualifiedName).sorted().toList();
  }

  private boolean record(String target, boolean matches, Supplier<String> remedy) {
    if (matches) {
      matched.add(target);
    } else {
      remedies.put(target, remedy.get());
    }
    return matches;
  }

  void forgetUnmatched() {
    remedies.clear();
  }

  /** Throws if a fault has named something that never existed. Each name is reported once. */
  void requireAllMatched() {
    List<String> faults = new ArrayList<>();
    remedies.forEach((target, remedy) -> {
      if (matched.add(target)) {
        faults.add(
            "a simulated fault names " + target + ", which has never matched anything; " + remedy);
      }
    });
    if (!faults.isEmpty()) {
      throw new NotFoundException(String.join(". Also, ", faults));
    }
  }
}
