package io.swarm4j.store.internal.queue;

import io.swarm4j.model.RecordId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.internal.JobVariables;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An enqueued request to run a job, which is the value of an internal record in the job's scope.
 *
 * <p>The record's kind contains the job's name, so a request outlives the job's service. While a
 * request holds a key, the record is named after that key. Two managers that enqueue one key
 * therefore write the same record, and the leader accepts only the first.
 *
 * @param id a random id, from which the idempotency key of all attempts derives
 * @param key the caller's key, or an empty string
 * @param parameters the parameters of each attempt, including the caller's trace
 * @param actor the user on whose behalf the runs start
 * @param sequence orders the requests that one manager has added to one commit
 * @param arrival the commit that enqueued the request. It is null until the record is first
 *     rewritten, because the record's metadata identifies that commit until then
 */
public record QueuedRequest(
    RecordId id,
    String job,
    String key,
    Map<String, String> parameters,
    String actor,
    long sequence,
    @Nullable Arrival arrival,
    Progress progress) {

  /** The limit for the values of the parameters, and separately for their names. */
  public static final int MAX_PARAMETER_BYTES = 4 * 1024;

  /** The number of bytes in UTF-8 to which the error of an attempt is cut. */
  public static final int MAX_ERROR_LENGTH = 500;

  /** The revision and the time of the commit that has enqueued a request. */
  public record Arrival(long revision, Instant at) {}

  /**
   * The part of a request that changes.
   *
   * @param due the earliest time of the next attempt, or null if it may start immediately
   * @param failures the number of attempts that have failed
   * @param error the error of the last failed attempt, or an empty string
   * @param givenUp whether no further attempt starts until somebody retries the request
   * @param attempt the run that works on the request, or whose tasks may still be stopping
   */
  public record Progress(
      @Nullable Instant due,
      int failures,
      String error,
      boolean givenUp,
      @Nullable Attempt attempt) {
    public static Progress dueAt(@Nullable Instant due) {
      return new Progress(due, 0, "", false, null);
    }

    public Progress waitingUntil(@Nullable Instant time) {
      return new Progress(time, failures, error, givenUp, null);
    }

    public Progress runningAs(Attempt run) {
      return new Progress(due, failures, error, givenUp, run);
    }

    public Progress failedWith(String cause, boolean last) {
      return new Progress(due, failures + 1, cause, last, attempt);
    }
  }

  /** Identifies a run of a job. */
  public record Attempt(ServiceId service, int run) {}

  /** Decodes a stored request. The result always has an arrival. */
  public static QueuedRequest of(StoredRecord record) {
    QueuedRequest request = RequestTable.RECORDS.read(record);
    return request.arrival != null
        ? request
        : request.with(
            new Arrival(record.meta().version(), record.meta().createdAt()), request.progress);
  }

  /** Checks whether a record enqueues a new request, instead of changing an existing one. */
  public static boolean isNew(StoredRecord record) {
    return RequestTable.RECORDS.read(record).arrival == null;
  }

  /** Returns the name of the record that holds a key. No id contains its first character. */
  public static String nameForKey(String key) {
    return "=" + key;
  }

  public StoredRecord toRecord(String scope) {
    return RequestTable.kindOf(job)
        .in(scope)
        .record(key.isEmpty() || hasFailed() ? id.toString() : nameForKey(key), this);
  }

  public boolean hasFailed() {
    return progress.givenUp && progress.attempt == null;
  }

  /** Returns the parameters that the caller has passed. */
  public Map<String, String> arguments() {
    return JobVariables.arguments(parameters);
  }

  public QueuedRequest with(Progress next) {
    return with(arrival, next);
  }

  private QueuedRequest with(@Nullable Arrival first, Progress next) {
    return new QueuedRequest(id, job, key, parameters, actor, sequence, first, next);
  }
}
