package io.swarm4j;

import java.time.Instant;
import java.util.Map;

/**
 * An enqueued request to run a job. The swarm keeps a request until an attempt completes, or until
 * somebody cancels or discards it. See {@code docs/job-queues.md} in the manual.
 *
 * <pre>{@code
 * for (JobRequest failed : swarm.jobs().requests("report", JobRequest.State.FAILED, null, 100)) {
 *   System.out.println(failed.error());
 *   swarm.jobs().retryRequest("report", failed.id());
 * }
 * }</pre>
 *
 * @param id the unique id of the request, which is also the {@link Call#key} of all its attempts
 * @param key the key that the caller has given, or an empty string
 * @param state the progress of the request
 * @param parameters the parameters that the caller has passed, without the job's defaults
 * @param enqueuedAt the time at which the request was stored
 * @param due the earliest time of the next or current attempt
 * @param failures the number of attempts that have failed
 * @param run the number of the run that works on the request, or 0 unless the request is running
 * @param error the error of the last failed attempt, or an empty string
 * @param problem why a waiting request cannot start until its job changes, or why the task of a
 *     running request does not start or end. It is otherwise an empty string
 * @param cursor the text that makes {@link Jobs#requests} continue after this request
 * @since 0.10.0
 */
public record JobRequest(
    String id,
    String key,
    State state,
    Map<String, String> parameters,
    Instant enqueuedAt,
    Instant due,
    int failures,
    int run,
    String error,
    String problem,
    String cursor) {

  /** The progress of a request. */
  public enum State {
    /** A run works on the request, or the tasks of that run are still stopping. */
    RUNNING,
    /** The request waits for its due time, for its next attempt or for a free run of its job. */
    WAITING,
    /** The request has used its attempts or its run was cancelled, so it awaits a decision. */
    FAILED
  }

  /** {@return a description without the key and the parameters, which may be confidential} */
  @Override
  public String toString() {
    return "JobRequest[" + id + ", " + state + ", due " + due + ", " + failures + " failures]";
  }
}
