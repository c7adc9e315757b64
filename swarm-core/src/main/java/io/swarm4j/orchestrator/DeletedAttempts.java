package io.swarm4j.orchestrator;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Stores the restart attempts whose tasks the {@link TaskReaper} has deleted, so that they still
 * count against the restart policy's limit.
 *
 * <p>A new leader counts the attempts of a slot from the slot's terminated tasks. Each of these
 * tasks keeps a container on its node, so only a few of them can be retained. The other attempts
 * are stored in an internal record in the default scope. The record's value consists of the spec
 * version, a colon, and the serialized {@link Attempts}.
 */
final class DeletedAttempts {
  /**
   * The first feature level at which the restart attempts of deleted tasks are stored. A leader
   * that supports only a lower level would ignore the stored attempts, and would allow too many
   * restarts.
   */
  private static final int LEVEL = 5;

  private static final String KIND = StoredRecord.RESERVED + "attempts";
  private static final int STORED_ENTRIES = 32;

  private DeletedAttempts() {}

  static boolean canBeStored(State state) {
    return state.cluster().featureLevel() >= LEVEL;
  }

  /** Adds a task that is about to be deleted to the stored restart attempts of its slot. */
  static void add(Transaction tx, Task task, int maxAttempts) {
    Attempts attempts = new Attempts(STORED_ENTRIES);
    attempts.addAll(of(tx, task));
    attempts.add(task.meta().updatedAt(), 1);
    attempts.keepNewest(maxAttempts);
    StoredRecord present = tx.record(id(task));
    StoredRecord record =
        StoredRecord.of(
            Scope.DEFAULT,
            KIND,
            name(task),
            Payload.of(task.specVersion() + ":" + attempts.text()));
    tx.put(present == null ? record : record.withMeta(present.meta()));
  }

  /**
   * Returns the stored restart attempts for the task's slot, job run and spec version, in the
   * format of {@link Attempts#text}. Returns an empty string if none are stored.
   */
  static String of(State state, Task task) {
    StoredRecord record = state.record(id(task));
    String value = record == null ? "" : new String(record.value().bytes(), UTF_8);
    String prefix = task.specVersion() + ":";
    return value.startsWith(prefix) ? value.substring(prefix.length()) : "";
  }

  /**
   * Deletes the stored restart attempts for a deleted task's slot and job run, if no other task of
   * that slot and run remains.
   */
  static void forgetIfLast(Transaction tx, Task deleted) {
    if (tx.record(id(deleted)) != null
        && tx.tasksIn(deleted.serviceId(), deleted.slot()).stream()
            .noneMatch(task -> task.iteration() == deleted.iteration())) {
      tx.delete(id(deleted));
    }
  }

  /**
   * Deletes the stored restart attempts of all slots and job runs that no longer have a task.
   * Returns the services that still have stored attempts.
   */
  static Set<ServiceId> tidy(Transaction tx) {
    Set<ServiceId> services = new HashSet<>();
    for (StoredRecord record : List.copyOf(tx.records(KIND))) {
      ServiceId service = ServiceId.parse(record.name().substring(0, record.name().indexOf('/')));
      if (tx.tasksOf(service).stream().anyMatch(task -> name(task).equals(record.name()))) {
        services.add(service);
      } else {
        tx.delete(record.id());
      }
    }
    return services;
  }

  private static RecordId id(Task task) {
    return RecordId.of(Scope.DEFAULT, KIND, name(task));
  }

  private static String name(Task task) {
    return task.serviceId() + "/" + task.slot() + "/" + task.iteration();
  }
}
