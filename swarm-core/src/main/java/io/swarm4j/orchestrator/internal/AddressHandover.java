package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Stops a running task early if its replacement needs the task's IP address. This happens when the
 * service has a fixed address, or when the network has no free address left.
 *
 * <p>The old task is not stopped if a task other than its replacement would get the freed address.
 * It is also not stopped if another address is about to become free.
 */
final class AddressHandover {
  private final Set<TaskId> successors = new LinkedHashSet<>();

  /**
   * The tasks that are waiting for an IP address and are not replacing a running task. When an
   * address is released, these tasks compete for it with the tasks that are replacements.
   */
  private final Set<TaskId> competitors = new LinkedHashSet<>();

  void clear() {
    successors.clear();
    competitors.clear();
  }

  /**
   * Remembers a changed task if it is waiting for an IP address. {@link #work} later decides
   * whether to stop a running task in order to free an address.
   */
  void consider(Task task) {
    if (lacksAddress(task)) {
      (task.takeover() == null ? competitors : successors).add(task.id());
    } else if (!competitors.isEmpty()) {
      competitors.remove(task.id());
    }
  }

  private static boolean lacksAddress(@Nullable Task task) {
    return task != null
        && task.state() == TaskState.NEW
        && task.isDesiredAlive()
        && task.status().reason() instanceof Reason.Allocation lack
        && lack.resource().equals("address");
  }

  /**
   * Stops each old task whose replacement cannot get an IP address until the old task releases its
   * own.
   */
  void work(Transaction tx) {
    if (successors.isEmpty()) {
      return;
    }
    successors.removeIf(id -> !lacksAddress(tx.task(id)));
    competitors.removeIf(id -> !lacksAddress(tx.task(id)));
    Set<@Nullable Reason> contested = new HashSet<>();
    competitors.forEach(id -> contested.add(Objects.requireNonNull(tx.task(id)).status().reason()));
    Map<ServiceId, Boolean> aboutToBeFreed = new HashMap<>();
    for (TaskId id : successors) {
      Task next = Objects.requireNonNull(tx.task(id));
      if (contested.contains(next.status().reason())
          || aboutToBeFreed.computeIfAbsent(next.serviceId(), _ -> isAboutToBeFreed(tx, next))) {
        continue;
      }
      Takeover takeover = Objects.requireNonNull(next.takeover());
      List<Task> earlier = Takeovers.predecessors(tx, next);
      if (earlier.stream().anyMatch(task -> holdsWhatItNeeds(tx, task, next))
          && mayStopFirst(tx, next, takeover)) {
        earlier.forEach(task -> Takeovers.end(tx, task, takeover));
        aboutToBeFreed.remove(next.serviceId());
      }
    }
  }

  private static boolean holdsWhatItNeeds(State state, Task task, Task next) {
    ServiceSpec old = state.specOf(task);
    ServiceSpec now = state.specOf(next);
    return !task.attachments().isEmpty()
        && old.task().networks().containsAll(now.task().networks())
        && (now.endpoint().ports().isEmpty() || !old.endpoint().ports().isEmpty());
  }

  private static boolean mayStopFirst(State state, Task next, Takeover takeover) {
    Service service = state.service(next.serviceId());
    return service != null
        && Dependencies.unmet(state, next) == null
        && (takeover.isMove()
            ? Takeovers.spare(state, service) > 0
            : !ServiceWrites.isPaused(service));
  }

  /**
   * Checks whether some task of the same service as {@code next} is about to release an IP address.
   * This is the case if a task with an address is stopping on a reachable node. It is also the case
   * if a replacement task already has its address, and the task that it replaces has yet to be
   * stopped.
   */
  private static boolean isAboutToBeFreed(Transaction tx, Task next) {
    return tx.tasksOf(next.serviceId()).stream()
        .filter(task -> !task.attachments().isEmpty() && !task.state().isTerminal())
        .anyMatch(task ->
            task.isDesiredAlive()
                ? !Takeovers.predecessors(tx, task).isEmpty()
                : PendingStarts.mustBeAwaited(tx, task));
  }
}
