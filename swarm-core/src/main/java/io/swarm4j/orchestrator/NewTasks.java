package io.swarm4j.orchestrator;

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
import io.swarm4j.store.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Makes the first record of a task. */
final class NewTasks {
  private NewTasks() {}

  /**
   * A task that shall run, or complete if its service is a job: at once, or as soon as the services
   * are there that it depends on.
   */
  static Task create(Control control, Transaction tx, Service service, SlotKey slot) {
    return create(control, tx, service, slot, 0);
  }

  /**
   * The same for a run of a job.
   *
   * @param iteration number of the run; 0 if the service is no job
   */
  static Task create(
      Control control, Transaction tx, Service service, SlotKey slot, int iteration) {
    return put(
        control, tx, service, slot, iteration, start(tx, service, slot, iteration), null, null);
  }

  /**
   * A task that is made ready and waits, for the given reason, to be told to run.
   *
   * @param iteration number of the run; 0 if the service is no job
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
   * A task that takes over from a living one of its slot: it is made ready and waits for the end of
   * that or, if it starts first, runs beside it.
   *
   * @param node where it is to run; null for any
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

  /** How far a new task may go at once, and why no further. */
  private record Start(TaskState desired, @Nullable Reason held, String err) {}

  private static Start start(Transaction tx, Service service, SlotKey slot, int iteration) {
    if (service.forSlot(slot).spec().isFenced()) {
      List<Task> holders = FenceGate.holders(tx, service.id(), slot, iteration);
      if (!holders.isEmpty()) {
        return new Start(TaskState.READY, new Reason.AwaitingPredecessor(holders.get(0).id()), "");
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
    NodeId home = LocalData.onlyHome(tx, service.id(), service.spec(), slot);
    NodeId node = home == null ? wanted : home;
    TaskStatus status =
        new TaskStatus(TaskState.NEW, tx.now(), "created", start.err(), start.held(), null);
    return tx.put(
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
            takeover));
  }
}
