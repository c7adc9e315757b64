package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Dependency;
import io.swarm4j.model.Meta;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.store.Transaction;
import io.swarm4j.volume.internal.Home;
import io.swarm4j.volume.internal.SingleWriters;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Creates new tasks and writes them to the transaction. */
final class NewTasks {
  private NewTasks() {}

  /**
   * Creates a task that starts as soon as the services that it depends on allow. If the tasks of
   * its slot must never overlap, it also waits for the earlier ones to terminate.
   */
  static Task create(Control control, Transaction tx, Service service, SlotKey slot) {
    return create(control, tx, service, slot, 0);
  }

  /**
   * Creates a task that starts as soon as its dependencies are satisfied. If the service forbids
   * overlapping tasks in a slot, the task also waits until the slot's earlier tasks have
   * terminated.
   *
   * @param iteration the number of the job run to which the task belongs, or 0 if the service is
   *     not a job
   */
  static Task create(
      Control control, Transaction tx, Service service, SlotKey slot, int iteration) {
    return put(
        control, tx, service, slot, iteration, start(tx, service, slot, iteration), null, null);
  }

  /**
   * Creates a task with the desired state {@code READY}. Its node prepares the task, but does not
   * start it until the leader changes the desired state.
   *
   * @param iteration the number of the job run, or 0 if the service is not a job
   * @param reason the reason for waiting, which is shown in the task's status
   */
  static Task createWaiting(
      Control control,
      Transaction tx,
      Service service,
      SlotKey slot,
      int iteration,
      Reason reason) {
    Start start = new Start(TaskState.READY, reason, "");
    return put(control, tx, service, slot, iteration, start, null, null);
  }

  /**
   * Creates a task that replaces the running task {@code last} in the same slot. If {@code
   * takeover} has the update order start-first, the new task starts while the old task is still
   * running. Otherwise the new task is prepared, but starts only after the old task has stopped.
   *
   * @param node the node on which the task must run, or null for any node
   */
  static Task createSuccessor(
      Control control,
      Transaction tx,
      Service service,
      Task last,
      Takeover takeover,
      @Nullable NodeId node) {
    Start start =
        takeover.startsFirst()
            ? start(tx, service, last.slot(), 0)
            : new Start(TaskState.READY, new Reason.AwaitingPredecessor(last.id()), "");
    return put(control, tx, service, last.slot(), 0, start, takeover, node);
  }

  /** The initial desired state of a new task and, if the task must not start yet, the reason. */
  private record Start(TaskState desired, @Nullable Reason held, String err) {}

  private static Start start(Transaction tx, Service service, SlotKey slot, int iteration) {
    if (service.forSlot(slot).spec().isFenced()) {
      List<Task> holders = FenceGate.holders(tx, service.id(), slot, iteration);
      if (!holders.isEmpty()) {
        return new Start(
            TaskState.READY, new Reason.AwaitingPredecessor(holders.getFirst().id()), "");
      }
    }
    Dependency unmet = Dependencies.unmet(tx, service.scope(), service.forSlot(slot).spec());
    if (unmet != null) {
      return new Start(TaskState.READY, Dependencies.reason(unmet), Dependencies.text(unmet));
    }
    return new Start(
        service.spec().mode().isJob() ? TaskState.COMPLETE : TaskState.RUNNING, null, "");
  }

  private static Task put(
      Control control,
      Transaction tx,
      Service present,
      SlotKey slot,
      int iteration,
      Start start,
      @Nullable Takeover takeover,
      @Nullable NodeId wanted) {
    Service service = present.forSlot(slot);
    NodeId node = wanted;
    if (node == null && iteration > 0) {
      node = CallRoute.of(tx, service, slot, iteration).choose(tx, service, Scheduling.of(control));
    }
    TaskStatus status =
        new TaskStatus(TaskState.NEW, tx.now(), "created", start.err(), start.held(), null);
    Task task =
        new Task(
            control.ids().task(),
            Meta.NEW,
            service.id(),
            service.specVersion(),
            slot,
            slot instanceof SlotKey.OnNode bound ? bound.node() : node,
            start.desired(),
            status,
            List.of(),
            List.of(),
            iteration,
            tx.revision(),
            takeover);
    if (service.spec().task().container().mounts().isEmpty()) {
      return tx.put(task);
    }
    NodeId home = slot instanceof SlotKey.Numbered ? Home.of(tx, task).onlyNode() : null;
    task = home == null ? task : task.withNodeId(home);
    if (FenceLabels.isSingleWriter(tx.specOf(task))) {
      SingleWriters.note(tx, task);
    }
    StorageGate.Holder holder =
        start.desired() == TaskState.READY
            ? null
            : StorageGate.holder(tx, task.withMeta(Meta.NEW.in(service.scope())));
    return tx.put(holder == null ? task : TaskWrites.waitingFor(tx, task, holder));
  }
}
