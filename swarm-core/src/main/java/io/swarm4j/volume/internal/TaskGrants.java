package io.swarm4j.volume.internal;

import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what leaders have granted to a task, as far as the task and its service no longer show
 * it. Few tasks need such a record, which is deleted when the task ends.
 *
 * <p>This class is stateless.
 */
public final class TaskGrants {
  private static final RecordKind<Grant> RECORDS =
      RecordKind.of(
              StoredRecord.RESERVED + "task-grant",
              RecordFormat.fields("\n", Grant::fields, (_, fields) -> Grant.parse(fields)))
          .fromAnyScope();

  /**
   * The stored facts about one task.
   *
   * @param withheld whether the task was ordered to stop before it had been ordered to run
   * @param stopGrace the longest stop grace period that the task's node may have received
   * @param address the address of the machine that runs the task, or null if its node still has
   *     that address
   */
  private record Grant(boolean withheld, Duration stopGrace, @Nullable String address) {
    static final Grant NONE = new Grant(false, Duration.ZERO, null);

    static Grant parse(List<String> fields) {
      return new Grant(
          Boolean.parseBoolean(fields.get(0)),
          Duration.parse(fields.get(1)),
          fields.size() > 2 ? fields.get(2) : null);
    }

    List<String> fields() {
      return Stream.concat(
              Stream.of(String.valueOf(withheld), stopGrace.toString()), Stream.ofNullable(address))
          .toList();
    }
  }

  private TaskGrants() {}

  /** Checks whether the task is known not to have been ordered to run. */
  public static boolean wasNeverReleased(State state, Task task) {
    if (task.state().isAfter(TaskState.READY)) {
      return false;
    } else if (task.isDesiredAlive()) {
      return task.desiredState() == TaskState.READY;
    }
    return of(state, task).withheld();
  }

  /** Records that a task which was never ordered to run is now ordered to stop. */
  public static void withhold(Transaction tx, Task task) {
    update(tx, task, grant -> new Grant(true, grant.stopGrace(), grant.address()));
  }

  /**
   * Returns the longest stop grace period that the node of a fenced task may be using. The order to
   * stop carries the period of the service's current spec, which a later update can shorten again.
   */
  public static Duration longestStopGrace(State state, Task task) {
    Duration current = state.stopGraceOf(task);
    return task.isDesiredAlive() ? current : longer(current, of(state, task).stopGrace());
  }

  private static Duration stopGrace(ServiceSpec spec) {
    return spec.task().container().effectiveStopGrace();
  }

  private static Duration longer(Duration one, Duration other) {
    return Collections.max(List.of(one, other));
  }

  /** Records a stop grace period that the node of a stopping fenced task may have received. */
  public static void keepStopGrace(Transaction tx, Task task, Duration grace) {
    if (task.holdsNode()
        && !task.isDesiredAlive()
        && tx.specOf(task).isFenced()
        && grace.compareTo(tx.specOf(task).task().container().effectiveStopGrace()) > 0) {
      update(
          tx,
          task,
          grant -> new Grant(grant.withheld(), longer(grant.stopGrace(), grace), grant.address()));
    }
  }

  /** Returns the address that {@link #setAddress} has recorded for a task, or null. */
  public static @Nullable String address(State state, Task task) {
    return of(state, task).address();
  }

  /**
   * Records the address of the machine that runs a task. Null stands for the address of its node.
   */
  public static void setAddress(Transaction tx, Task task, @Nullable String address) {
    update(tx, task, grant -> new Grant(grant.withheld(), grant.stopGrace(), address));
  }

  /**
   * Records what the given changes would make the swarm forget, and deletes the records of ended
   * tasks.
   */
  public static void follow(List<Change> changes, Transaction tx) {
    boolean any = !RECORDS.all(tx).isEmpty();
    for (Change change : changes) {
      if (change.latest() instanceof Task task) {
        if (any && (change.after() == null || task.state().isTerminal())) {
          RECORDS.delete(tx, task.id());
        }
      } else if (change.before() instanceof Service before
          && change.after() instanceof Service after) {
        if (stopGrace(after.spec()).compareTo(stopGrace(before.spec())) < 0) {
          tx.tasksOf(after.id()).forEach(task -> keepStopGrace(tx, task, stopGrace(before.spec())));
          any = true;
        }
      }
    }
  }

  /** Deletes the records of tasks whose end the previous leader has not followed. */
  public static void tidy(Transaction tx) {
    for (StoredRecord record : List.copyOf(RECORDS.all(tx))) {
      Task task = tx.task(TaskId.parse(record.name()));
      if (task == null || task.state().isTerminal()) {
        tx.delete(record.id());
      }
    }
  }

  private static Grant of(State state, Task task) {
    return RECORDS.get(state, task.id(), Grant.NONE);
  }

  private static void update(Transaction tx, Task task, UnaryOperator<Grant> change) {
    Grant grant = change.apply(of(tx, task));
    if (grant.equals(Grant.NONE)) {
      RECORDS.delete(tx, task.id());
    } else {
      RECORDS.put(tx, task.id(), grant);
    }
  }
}
