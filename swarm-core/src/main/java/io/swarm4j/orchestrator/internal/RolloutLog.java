package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.RolloutRecord;
import io.swarm4j.model.RolloutRecord.Kind;
import io.swarm4j.model.RolloutRecord.Outcome;
import io.swarm4j.model.Service;
import io.swarm4j.model.Service.SpecRevision;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.TaskErrors;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Maintains the history of roll-outs that is stored with each service. */
final class RolloutLog {
  private RolloutLog() {}

  /**
   * Returns a copy of the service in which the roll-out of its current spec is recorded as in
   * progress. If the service's history has an unfinished roll-out record, that record is resumed.
   * Otherwise a new record is added. A spec that was already rolled out can get a second record,
   * when the tasks on formerly paused nodes are updated later.
   */
  static Service begun(Service service, Instant now, boolean rollback, String why) {
    RolloutRecord last = last(service);
    boolean again = last != null && last.toVersion() == service.specVersion();
    if (last != null && (isOpen(last) || (again && last.outcome() != Outcome.COMPLETED))) {
      return last.outcome() == Outcome.UNDER_WAY ? service : replaceLast(service, last.resumed());
    }
    List<SpecRevision> history = service.history();
    long from = history.isEmpty() ? 0 : history.getFirst().version();
    boolean failed = last != null && last.outcome() == Outcome.FAILED;
    Kind kind = !rollback ? Kind.UPDATE : failed ? Kind.AUTOMATIC_ROLLBACK : Kind.ROLLBACK;
    List<RolloutRecord> records = new ArrayList<>();
    records.add(
        new RolloutRecord(
            kind, from, service.specVersion(), now, null, Outcome.UNDER_WAY, rollback ? why : ""));
    for (RolloutRecord record : service.rollouts()) {
      if (records.size() < Service.MOST_ROLLOUTS) {
        records.add(record);
      }
    }
    return service.withRollouts(records);
  }

  /**
   * Records the outcome of the current roll-out in the service's list of roll-outs, and returns the
   * updated service. Returns the service unchanged if the list has no entry for the current
   * roll-out.
   */
  static Service ended(Service service, Instant now, Outcome outcome, String cause) {
    RolloutRecord last = last(service);
    return last == null || !(isOpen(last) || last.toVersion() == service.specVersion())
        ? service
        : replaceLast(service, last.ended(outcome, now, cause.isEmpty() ? last.cause() : cause));
  }

  /**
   * Records that the current roll-out has failed, together with the error of its latest task that
   * has ended by itself. The error is stored, because that task may soon be deleted.
   */
  static Service failed(Transaction tx, Service service, String why) {
    String error =
        tx.tasksOf(service.id()).stream()
            .filter(
                task -> TaskEnds.keepsResult(task) && !OutdatedTasks.isOutdated(tx, service, task))
            .max(Comparator.comparingLong(task -> task.meta().version()))
            .map(task -> TaskErrors.forExplanation(tx, task))
            .map(end ->
                end.state() == TaskState.COMPLETE ? "the task has exited with code 0" : end.err())
            .orElse("");
    return ended(
        service, tx.now(), Outcome.FAILED, error.isEmpty() ? why : why + " (" + error + ")");
  }

  /**
   * Returns a copy of the service whose latest roll-out is marked as superseded by a new spec.
   * Returns the service unchanged if that roll-out has already finished.
   */
  static Service superseded(Service service, Instant now) {
    RolloutRecord last = last(service);
    if (last == null || !isOpen(last)) {
      return service;
    }
    return replaceLast(service, last.ended(Outcome.SUPERSEDED, now, last.cause()));
  }

  /** Checks whether the latest roll-out of a service is recorded as paused. */
  static boolean wasPaused(Service service) {
    RolloutRecord last = last(service);
    return last != null && last.outcome() == Outcome.PAUSED;
  }

  /**
   * Checks whether the service's history contains a completed roll-out of its current spec. The
   * result stays true even if some tasks have become outdated since.
   */
  static boolean wasCompleted(Service service) {
    return service.rollouts().stream()
        .anyMatch(record ->
            record.toVersion() == service.specVersion() && record.outcome() == Outcome.COMPLETED);
  }

  private static boolean isOpen(RolloutRecord record) {
    return record.outcome() == Outcome.UNDER_WAY || record.outcome() == Outcome.PAUSED;
  }

  private static @Nullable RolloutRecord last(Service service) {
    return service.rollouts().isEmpty() ? null : service.rollouts().getFirst();
  }

  private static Service replaceLast(Service service, RolloutRecord record) {
    List<RolloutRecord> records = new ArrayList<>(service.rollouts());
    records.set(0, record);
    return service.withRollouts(records);
  }
}
