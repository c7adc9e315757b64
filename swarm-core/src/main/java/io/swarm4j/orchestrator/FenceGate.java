package io.swarm4j.orchestrator;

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
 * The gate that a fenced task passes before it is told to run: every earlier holder of its slot has
 * ended in the state.
 *
 * <p>It asks nothing about nodes or times. A fenced task ends in the state only when its own
 * process has reported that, when its lease has run out at the dispatcher, or by an explicit force.
 */
final class FenceGate {
  private FenceGate() {}

  /** Whether a fenced task may run, whatever has become of its node. */
  static boolean mayHold(State state, Task task) {
    return task.holdsNode() && state.specOf(task).isFenced();
  }

  /** The tasks that keep a waiting one from running; empty if it is not fenced. */
  static List<Task> holdersBefore(Transaction tx, Task next) {
    return tx.specOf(next).isFenced()
        ? holders(tx, next.serviceId(), next.slot(), next.iteration())
        : List.of();
  }

  /**
   * The tasks that may hold a fenced slot. Those that wait themselves do not, nor those of another
   * run of a job that is still wanted.
   */
  static List<Task> holders(Transaction tx, ServiceId service, SlotKey slot, int iteration) {
    List<Task> holders = new ArrayList<>(ofRemovedNamesakes(tx, service, slot));
    holders.addAll(tx.tasksIn(service, slot));
    holders.removeIf(
        task ->
            !mayHold(tx, task)
                || task.desiredState() == TaskState.READY
                || (task.isDesiredAlive()
                    && task.serviceId().equals(service)
                    && task.iteration() != iteration));
    return holders;
  }

  /**
   * A fence also holds when its service is removed and created again: what remains of the slot. The
   * slots of a worker of another kind, or with another number of shards, all count as the same.
   */
  static List<Task> ofRemovedNamesakes(Transaction tx, ServiceId id, SlotKey slot) {
    Service service = tx.service(id);
    if (service == null || !service.spec().isFenced()) {
      return List.of();
    }
    return tx.in(service.scope()).services().stream()
        .filter(other -> other.isRemoved() && other.name().equalsIgnoreCase(service.name()))
        .map(
            other ->
                hasSameSlots(other, service)
                    ? tx.tasksIn(other.id(), slot)
                    : tx.tasksOf(other.id()))
        .flatMap(List::stream)
        .filter(task -> PendingStarts.mustBeAwaited(tx, task))
        .toList();
  }

  private static boolean hasSameSlots(Service one, Service other) {
    return Objects.equals(
        one.spec().labels().get(WorkerLabels.KIND), other.spec().labels().get(WorkerLabels.KIND));
  }
}
