package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Dependency;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Starts prepared tasks once the services that they depend on have reached the required condition.
 *
 * <p>Every new task waits for its dependencies, including a task that replaces another, because a
 * service needs its dependencies at every start. A running task is not stopped when its
 * dependencies fail.
 */
public final class DependencyGate implements Reconciler {
  private final Map<Dependent, Waiting> waiting = new LinkedHashMap<>();

  /**
   * Maps a service to the spec versions whose tasks depend on it and are waiting to start. The key
   * consists of the service's scope and lower-case name. The values are keys of {@link #waiting}.
   */
  private final Map<String, Set<Dependent>> dependents = new HashMap<>();

  private final ArrayDeque<TaskId> due = new ArrayDeque<>();

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  /**
   * Identifies the tasks of one spec version of a service, which all have the same dependencies.
   */
  private record Dependent(String scope, ServiceId service, long specVersion) {
    static Dependent of(Task task) {
      return new Dependent(task.scope(), task.serviceId(), task.specVersion());
    }
  }

  /**
   * The tasks of one spec version that are waiting for the services that they depend on.
   *
   * @param names identifies those services. Each name is a key of {@link #dependents}
   */
  private record Waiting(Set<TaskId> tasks, List<String> names) {}

  /**
   * Checks whether a dependency is satisfied.
   *
   * @param state the state, confined to the scope of the dependent service
   */
  public static boolean isMet(State state, Dependency dependency) {
    return Dependencies.isMet(state, dependency);
  }

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    for (Service service : tx.services()) {
      for (Task task : tx.tasksOf(service.id())) {
        if (isWaiting(task)) {
          add(task, tx);
        }
      }
    }
    waiting.keySet().forEach(dependent -> review(dependent, tx));
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    Set<ServiceId> touched = new LinkedHashSet<>();
    for (Change change : changes) {
      if (change.latest() instanceof Task task) {
        touched.add(task.serviceId());
        if (change.after() != null && isWaiting(task)) {
          add(task, tx);
        } else {
          remove(task);
        }
      } else if (change.latest() instanceof Service service) {
        touched.add(service.id());
      }
    }
    if (!waiting.isEmpty()) {
      touched.stream()
          .map(tx::service)
          .filter(Objects::nonNull)
          .flatMap(service ->
              dependents.getOrDefault(key(service.scope(), service.name()), Set.of()).stream())
          .distinct()
          .forEach(dependent -> review(dependent, tx));
    }
    release(tx);
  }

  private static boolean isWaiting(Task task) {
    return task.desiredState() == TaskState.READY
        && task.status().reason() instanceof Reason.Waiting
        && !task.state().isTerminal();
  }

  private void add(Task task, State state) {
    waiting.computeIfAbsent(Dependent.of(task), first -> index(first, state)).tasks.add(task.id());
  }

  private Waiting index(Dependent dependent, State state) {
    ServiceSpec spec = spec(state, dependent);
    List<Dependency> dependencies = spec == null ? List.of() : spec.task().dependsOn();
    List<String> names =
        dependencies.stream().map(each -> key(dependent.scope(), each.service())).toList();
    for (String name : names) {
      dependents.computeIfAbsent(name, _ -> new LinkedHashSet<>()).add(dependent);
    }
    return new Waiting(new LinkedHashSet<>(), names);
  }

  private void remove(Task task) {
    Dependent dependent = Dependent.of(task);
    Waiting known = waiting.get(dependent);
    if (known != null && known.tasks.remove(task.id()) && known.tasks.isEmpty()) {
      waiting.remove(dependent);
      for (String name : known.names) {
        dependents.computeIfPresent(
            name, (_, all) -> all.remove(dependent) && all.isEmpty() ? null : all);
      }
    }
  }

  private static String key(String scope, String serviceName) {
    return scope + "/" + serviceName.toLowerCase(Locale.ROOT);
  }

  private static @Nullable ServiceSpec spec(State state, Dependent dependent) {
    Service service = state.service(dependent.service());
    return service == null ? null : service.specAt(dependent.specVersion());
  }

  /**
   * Re-evaluates the dependencies of the waiting tasks of one spec version. If all are satisfied,
   * queues the tasks to be started. A task that is now blocked by a different dependency is queued
   * too, so that its status shows the new reason.
   */
  private void review(Dependent dependent, Transaction tx) {
    ServiceSpec spec = spec(tx, dependent);
    Dependency unmet = spec == null ? null : Dependencies.unmet(tx, dependent.scope(), spec);
    for (TaskId id : Objects.requireNonNull(waiting.get(dependent)).tasks) {
      Task task = tx.task(id);
      if (task != null
          && (unmet == null || !Dependencies.reason(unmet).equals(task.status().reason()))) {
        due.add(id);
      }
    }
  }

  private void release(Transaction tx) {
    while (!due.isEmpty() && !tx.isFull()) {
      Task task = tx.task(due.remove());
      if (task != null && isWaiting(task)) {
        TaskWrites.release(tx, task);
      }
    }
    if (!due.isEmpty()) {
      control.again();
    }
  }

  @Override
  public void end() {
    waiting.clear();
    dependents.clear();
    due.clear();
  }
}
