package io.swarm4j.internal.faults;

import io.swarm4j.internal.faults.LocalTasks.LocalTask;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Task;
import io.swarm4j.store.View;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds the tasks whose traffic would pass a fault unaffected. Thread-safe. */
final class Coverage {
  private final Supplier<View> views;
  private final LocalTasks tasks;
  private final BooleanSupplier hasRelays;
  private final Set<String> serversOnly = ConcurrentHashMap.newKeySet();

  Coverage(Supplier<View> views, LocalTasks tasks, BooleanSupplier hasRelays) {
    this.views = views;
    this.tasks = tasks;
    this.hasRelays = hasRelays;
  }

  void serverOnly(String service) {
    if (!hasRelays.getAsBoolean()) {
      throw new ConflictException(
          "no fault can reach service " + service + ": this swarm has no data plane in user space");
    }
    serversOnly.add(service);
  }

  /** Why rules miss some task; empty if they reach all. */
  Optional<String> gap(List<Rule> rules) {
    return tasks.live().stream().flatMap(task -> gap(rules, task).stream()).findFirst();
  }

  /** Why rules miss this task. One that has not started had no occasion to ask for relays. */
  Optional<String> gap(List<Rule> rules, LocalTask task) {
    View view = views.get();
    Task known = view.task(task.id());
    if (known == null || known.status().container() == null || task.addresses().isEmpty()) {
      return Optional.empty();
    }
    String why =
        !hasRelays.getAsBoolean()
            ? "this swarm has no data plane in user space, where the relays are"
            : serversOnly.contains(task.peer().service()) ? null : tasks.bypass(task);
    return why != null && concerns(rules, task.peer(), view)
        ? Optional.of("cannot reach the traffic of task " + task.peer().slot() + ": " + why)
        : Optional.empty();
  }

  private boolean concerns(List<Rule> rules, Peer task, View view) {
    return Stream.concat(
            tasks.live().stream().map(LocalTask::peer),
            view.nodes().stream().map(node -> Peer.ofNode(node.hostname())))
        .filter(other -> !other.equals(task))
        .anyMatch(
            other ->
                rules.stream()
                    .anyMatch(rule -> rule.matches(task, other) || rule.matches(other, task)));
  }
}
