package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Payload;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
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

  private static final RecordKind<Stored> RECORDS =
      RecordKind.of(
          StoredRecord.RESERVED + "attempts", RecordFormat.of(Stored::encode, Stored::decode));
  private static final int STORED_ENTRIES = 32;

  /** The attempts of one spec version, in the format of {@link Attempts#text}. */
  private record Stored(String specVersion, String attempts) {
    Payload encode() {
      return Payload.of(specVersion + ":" + attempts);
    }

    static Stored decode(StoredRecord record) {
      String[] parts = RecordFormat.TEXT.decode(record).split(":", 2);
      new Attempts(STORED_ENTRIES).addAll(parts[1]); // Throws if the text is damaged.
      return new Stored(parts[0], parts[1]);
    }
  }

  private DeletedAttempts() {}

  /** Adds a task that is about to be deleted to the stored restart attempts of its slot. */
  static void add(Transaction tx, Task task, int maxAttempts) {
    Attempts attempts = new Attempts(STORED_ENTRIES);
    attempts.addAll(of(tx, task));
    attempts.add(task.meta().updatedAt(), 1);
    attempts.keepNewest(maxAttempts);
    tx.put(
        RECORDS.record(
            name(task), new Stored(String.valueOf(task.specVersion()), attempts.text())));
  }

  /**
   * Returns the stored restart attempts for the task's slot, job run and spec version, in the
   * format of {@link Attempts#text}. Returns an empty string if none are stored.
   */
  static String of(State state, Task task) {
    StoredRecord record = RECORDS.find(state, name(task));
    // The attempts of another spec version are ignored, even if they are damaged.
    return record != null && RecordFormat.TEXT.decode(record).startsWith(task.specVersion() + ":")
        ? RECORDS.read(record).attempts()
        : "";
  }

  /**
   * Deletes the stored restart attempts for a deleted task's slot and job run, if no other task of
   * that slot and run remains.
   */
  static void forgetIfLast(Transaction tx, Task deleted) {
    if (RECORDS.find(tx, name(deleted)) != null
        && tx.tasksIn(deleted.serviceId(), deleted.slot()).stream()
            .noneMatch(task -> task.iteration() == deleted.iteration())) {
      RECORDS.delete(tx, name(deleted));
    }
  }

  /**
   * Deletes the stored restart attempts of all slots and job runs that no longer have a task.
   * Returns the services that still have stored attempts.
   */
  static Set<ServiceId> tidy(Transaction tx) {
    Set<ServiceId> services = new HashSet<>();
    for (StoredRecord record : List.copyOf(RECORDS.all(tx))) {
      ServiceId service = ServiceId.parse(record.name().substring(0, record.name().indexOf('/')));
      if (tx.tasksOf(service).stream().anyMatch(task -> name(task).equals(record.name()))) {
        services.add(service);
      } else {
        tx.delete(record.id());
      }
    }
    return services;
  }

  private static String name(Task task) {
    return task.serviceId() + "/" + task.slot() + "/" + task.iteration();
  }
}
