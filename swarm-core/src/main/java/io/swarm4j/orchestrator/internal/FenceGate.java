package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Prevents a fenced task from starting until the stored state shows that all earlier tasks of its
 * slot have terminated. A task is fenced if it must never overlap with another task of its slot.
 * The cost of this guarantee is that a task on an unreachable node is replaced later.
 *
 * <p>This class is stateless, and ignores node status and timeouts. That is safe, because a fenced
 * task is recorded as terminated in only three cases: the task's own process reports its end, the
 * leader finds that the task's lease has expired, or an operator forces it.
 */
final class FenceGate {
  private FenceGate() {}

  /**
   * Checks whether a task is fenced and may still be running. A fenced task must never run at the
   * same time as its replacement. A task may still be running if it has a node and has not
   * terminated, even if that node is down.
   */
  static boolean mayHold(State state, Task task) {
    return task.holdsNode() && state.specOf(task).isFenced();
  }

  /**
   * Returns the tasks that must terminate before {@code next} may start. Only a fenced task has to
   * wait, because it must never run at the same time as another task of its slot. For any other
   * task, the list is empty.
   */
  static List<Task> holdersBefore(Transaction tx, Task next) {
    return tx.specOf(next).isFenced()
        ? holders(tx, next.serviceId(), next.slot(), next.iteration())
        : List.of();
  }

  /**
   * Returns the tasks that may still be running in a slot, and that a new task must therefore wait
   * for. This applies to fenced services, which never run two tasks of one slot at the same time.
   * The result excludes tasks that are themselves waiting to start, and active tasks of another run
   * of the same job.
   */
  static List<Task> holders(Transaction tx, ServiceId service, SlotKey slot, int iteration) {
    List<Task> holders = new ArrayList<>(tasksOfRemovedSameNameServices(tx, service, slot));
    holders.addAll(tx.tasksIn(service, slot));
    holders.removeIf(task ->
        !mayHold(tx, task)
            || task.desiredState() == TaskState.READY
            || (task.isDesiredAlive()
                && task.serviceId().equals(service)
                && task.iteration() != iteration));
    return holders;
  }

  /**
   * Returns the tasks of a removed service with the same name that may still be running in the
   * given slot. Waiting for them ensures that two tasks of a slot never overlap, even if a service
   * is removed and created again.
   *
   * <p>The two services may divide their work differently. For example, their numbers of shards may
   * differ, or one may be a singleton and the other sharded. In that case, the tasks of all slots
   * of the removed service are considered.
   */
  static List<Task> tasksOfRemovedSameNameServices(Transaction tx, ServiceId id, SlotKey slot) {
    Service service = tx.service(id);
    if (service == null || !service.spec().isFenced()) {
      return List.of();
    }
    return tx.in(service.scope()).services().stream()
        .filter(other -> other.isRemoved() && other.name().equalsIgnoreCase(service.name()))
        .map(other ->
            hasSameSlots(other, service) ? tx.tasksIn(other.id(), slot) : tx.tasksOf(other.id()))
        .flatMap(List::stream)
        .filter(task -> PendingStarts.mustBeAwaited(tx, task))
        .toList();
  }

  private static boolean hasSameSlots(Service one, Service other) {
    return Objects.equals(
        one.spec().labels().get(WorkerLabels.KIND), other.spec().labels().get(WorkerLabels.KIND));
  }
}
