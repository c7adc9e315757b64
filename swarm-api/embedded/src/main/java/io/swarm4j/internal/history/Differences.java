package io.swarm4j.internal.history;

import io.swarm4j.HistoryDifference;
import io.swarm4j.HistoryDifference.Subject;
import io.swarm4j.HistoryEntry.Kind;
import io.swarm4j.model.FieldChange;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;

/** Computes the differences in services, nodes and tasks between two states of a swarm. */
public final class Differences {
  private final View from;
  private final View to;
  private final List<HistoryDifference> found = new ArrayList<>();

  private Differences(View from, View to) {
    this.from = from;
    this.to = to;
  }

  /**
   * Returns the differences between two states, ordered by kind of object (services, nodes, tasks)
   * and then by name.
   */
  static List<HistoryDifference> between(View from, View to) {
    Differences differences = new Differences(from, to);
    differences.add(Subject.SERVICE, services(from), services(to), differences::ofServices);
    differences.add(Subject.NODE, nodes(from), nodes(to), differences::ofNodes);
    differences.add(Subject.TASK, tasks(from), tasks(to), differences::ofTasks);
    return List.copyOf(differences.found);
  }

  private <T> void add(
      Subject subject,
      Map<String, T> before,
      Map<String, T> after,
      BiFunction<T, T, List<FieldChange>> compare) {
    TreeSet<String> names = new TreeSet<>(before.keySet());
    names.addAll(after.keySet());
    for (String name : names) {
      T old = before.get(name);
      T now = after.get(name);
      if (old == null || now == null) {
        Kind kind = old == null ? Kind.CREATED : Kind.REMOVED;
        found.add(new HistoryDifference(subject, name, kind, List.of()));
      } else {
        List<FieldChange> changes = compare.apply(old, now);
        if (!changes.isEmpty()) {
          found.add(new HistoryDifference(subject, name, Kind.CHANGED, changes));
        }
      }
    }
  }

  private static Map<String, Service> services(View view) {
    Map<String, Service> byName = new TreeMap<>();
    for (Service service : view.services()) {
      if (!service.isRemoved()) {
        byName.put(service.name(), service);
      }
    }
    return byName;
  }

  private static Map<String, Node> nodes(View view) {
    Map<String, Node> byName = new TreeMap<>();
    view.nodes().forEach(node -> byName.put(node.hostname(), node));
    return byName;
  }

  /** Returns the newest task that should be running in each slot, keyed by the slot's name. */
  private static Map<String, Task> tasks(View view) {
    Map<String, Task> byName = new TreeMap<>();
    for (Task task : view.tasks()) {
      if (task.isDesiredAlive()) {
        byName.merge(view.nameOf(task), task, (a, b) -> a.generation() < b.generation() ? b : a);
      }
    }
    return byName;
  }

  private List<FieldChange> ofServices(Service before, Service after) {
    return FieldChanges.of(before.spec(), after.spec());
  }

  private List<FieldChange> ofNodes(Node before, Node after) {
    return FieldChanges.of(before, after);
  }

  private List<FieldChange> ofTasks(Task before, Task after) {
    List<FieldChange> changes = new ArrayList<>();
    FieldChanges.add(changes, "state", before.state(), after.state());
    FieldChanges.add(changes, "node", host(from, before), host(to, after));
    FieldChanges.add(changes, "specVersion", before.specVersion(), after.specVersion());
    return changes;
  }

  private static String host(View view, Task task) {
    Node node = task.nodeId() == null ? null : view.node(task.nodeId());
    return node == null ? "" : node.hostname();
  }
}
