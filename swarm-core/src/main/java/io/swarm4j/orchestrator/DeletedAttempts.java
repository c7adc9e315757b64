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
 * Stores the restart attempts of a slot whose tasks the {@link TaskReaper} has deleted. A new
 * leader counts the attempts of a slot from its ended tasks. Each of those keeps a container on its
 * node, so only a few can stay, and a reserved record of the default scope stands for the rest. Its
 * value is the spec version, a colon, and the text of the {@link Attempts}.
 */
final class DeletedAttempts {
  /** A leader of a lower feature level would ignore the record, and allow too many attempts. */
  private static final int LEVEL = 5;

  private static final String KIND = StoredRecord.RESERVED + "attempts";
  private static final int STORED_ENTRIES = 32;

  private DeletedAttempts() {}

  static boolean canBeStored(State state) {
    return state.cluster().featureLevel() >= LEVEL;
  }

  /** Counts a task that is about to be deleted. */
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

  /** Returns the text of the deleted attempts with the slot, run and spec version of a task. */
  static String of(State state, Task task) {
    StoredRecord record = state.record(id(task));
    String value = record == null ? "" : new String(record.value().bytes(), UTF_8);
    String prefix = task.specVersion() + ":";
    return value.startsWith(prefix) ? value.substring(prefix.length()) : "";
  }

  /** Deletes the record of a deleted task's slot and run, if that has no task left. */
  static void forgetIfLast(Transaction tx, Task deleted) {
    if (tx.record(id(deleted)) != null
        && tx.tasksIn(deleted.serviceId(), deleted.slot()).stream()
            .noneMatch(task -> task.iteration() == deleted.iteration())) {
      tx.delete(id(deleted));
    }
  }

  /** Deletes the records that no task belongs to, and returns the services that still have some. */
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
