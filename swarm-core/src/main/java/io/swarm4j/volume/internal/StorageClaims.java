package io.swarm4j.volume.internal;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The leader's answer to the question whether a task may still write to its storage.
 *
 * <p>A task may write from the order to run until it has terminated. A fenced task terminates only
 * when its node reports that, or when its lease has expired and any fence command has succeeded.
 * The swarm gives up other tasks on a node that is down, although they may still run. Such a task
 * leaves a {@link Claim}, which lasts until the node reports the task's end or is removed.
 *
 * <p>This class is stateless.
 */
public final class StorageClaims {
  private static final RecordKind<Claim> RECORDS =
      RecordKind.of(
              StoredRecord.RESERVED + "storage-claim",
              RecordFormat.fields("\0", Claim::fields, Claim::parse))
          .fromAnyScope();

  /**
   * The storage of a task that the swarm has orphaned or deleted while its node was down.
   *
   * @param name the task's name, such as {@code import.1}
   */
  public record Claim(TaskId task, NodeId node, String scope, String name, SharedStorage storage) {
    private static Claim parse(String task, List<String> fields) {
      return new Claim(
          TaskId.parse(task),
          NodeId.parse(fields.get(0)),
          fields.get(1),
          fields.get(2),
          new SharedStorage(fields.subList(3, fields.size()), List.of()));
    }

    private List<String> fields() {
      return Stream.concat(Stream.of(node.toString(), scope, name), storage.written().stream())
          .toList();
    }
  }

  private StorageClaims() {}

  /** Checks whether a stored task has been ordered to run, and is not known to have ended. */
  public static boolean mayWrite(State state, Task task) {
    return !task.state().isTerminal() && !TaskGrants.wasNeverReleased(state, task);
  }

  /**
   * Checks whether a task is a single writer that has been given to a node, and may write there.
   */
  public static boolean isSingleWriterOnNode(State state, Task task) {
    return isOnNode(task)
        && FenceLabels.isSingleWriter(state.specOf(task))
        && mayWrite(state, task);
  }

  /** Checks whether the end of a task's lease is not enough to let its successor start. */
  public static boolean needsFence(State state, Task task) {
    return isSingleWriterOnNode(state, task)
        && state.nodes().stream().anyMatch(FenceLabels::hasCommand);
  }

  /** Checks whether a task of a run may still write to storage that the run's parameters select. */
  public static boolean dependOn(State state, Service job, JobRun run) {
    return !run.parameters().isEmpty()
        && state.tasksOf(job.id()).stream()
            .filter(task ->
                task.iteration() == run.iteration() && isOnNode(task) && mayWrite(state, task))
            .anyMatch(task ->
                !SharedStorage.of(state, task)
                    .equals(
                        SharedStorage.of(
                            job.id(),
                            SharedStorage.withParameters(state.specOf(task), null),
                            task.slot())));
  }

  private static boolean isOnNode(Task task) {
    return task.holdsNode() && !task.state().isBefore(TaskState.ASSIGNED);
  }

  /**
   * Keeps the claim of a task that is about to be orphaned or deleted without a report from its
   * node.
   */
  public static void keep(Transaction tx, Task task) {
    NodeId node = task.nodeId();
    if (node != null && tx.node(node) != null && isOnNode(task) && mayWrite(tx, task)) {

      SharedStorage storage = SharedStorage.of(tx, task);
      if (!storage.written().isEmpty()) {
        RECORDS.put(
            tx, task.id(), new Claim(task.id(), node, task.scope(), tx.nameOf(task), storage));
      }
    }
  }

  /** Returns the claims of the tasks that the swarm has given up. */
  public static List<Claim> kept(State state) {
    return RECORDS.all(state).stream().map(RECORDS::read).toList();
  }

  /** Ends the kept claims of those tasks on a node that are known to have ended. */
  public static void release(Transaction tx, NodeId node, Predicate<TaskId> hasEnded) {
    for (StoredRecord record : List.copyOf(RECORDS.all(tx))) {
      if (hasEnded.test(TaskId.parse(record.name())) && RECORDS.read(record).node().equals(node)) {
        tx.delete(record.id());
      }
    }
  }

  /** Ends the kept claims of all nodes that have been removed, also by a recovery. */
  public static void releaseRemovedNodes(Transaction tx) {
    kept(tx).stream()
        .filter(claim -> tx.node(claim.node()) == null)
        .forEach(claim -> RECORDS.delete(tx, claim.task()));
  }
}
