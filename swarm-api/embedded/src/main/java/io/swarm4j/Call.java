package io.swarm4j;

import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * Represents one run of a job that the application declares in code. Such a job runs on a schedule
 * or on request, and its code receives this object as its argument; see {@link Workers}.
 *
 * <p>This object is also a lease, which is the cluster member's time-limited permission to execute
 * the run. When the lease ends, the code has the stop grace period to finish, and is interrupted
 * only after that period.
 *
 * <p>The run counts as done if the code returns normally, with two exceptions. The run is repeated
 * on another member of the cluster if the code was interrupted. It is also repeated if {@link
 * #isHeld} or {@link #awaitEnd} has told the code that the lease has ended.
 *
 * @since 0.3.0
 */
public interface Call extends Lease {

  /**
   * Returns the number of the run, which stays the same if the run is repeated on another member.
   * Different runs can have the same number, for example after a backup was restored, so use {@link
   * #key} if you need an idempotency key.
   *
   * @return the run number, which is positive
   */
  int run();

  /**
   * Returns the idempotency key of this run, for the writes that the run makes to other systems.
   *
   * <p>Every attempt of one run has the same key. Two runs of one worker have different keys, also
   * after a backup was restored or the worker was removed and declared again. A scheduled run is
   * identified by its due time, so it keeps its key when a restore makes the schedule repeat it.
   * Runs of different workers can have the same key, so use {@link #uniqueKey} if they write to the
   * same system.
   *
   * <pre>{@code
   * Map<String, String> payments = new ConcurrentHashMap<>();
   * Workers.builder()
   *     .job("pay", List.of("bill"), call ->
   *         payments.computeIfAbsent(call.key(), key -> "paid " + call.parameter("bill")));
   * }</pre>
   *
   * @return printable ASCII text of at most 64 characters
   * @since 0.5.0
   */
  default String key() {
    return due().map(due -> "due-" + due).orElseGet(() -> "run-" + run());
  }

  /**
   * Returns an idempotency key that no run of another worker in this swarm has. It consists of the
   * worker's name in lower case, a slash and {@link #key}, so it changes if the worker is renamed.
   *
   * @return printable ASCII text of at most 128 characters
   * @since 0.8.0
   */
  default String uniqueKey() {
    return task().name().split("\\.", 2)[0].toLowerCase(Locale.ROOT) + "/" + key();
  }

  /**
   * {@return the time for which the run was scheduled, or empty if the run was started on request
   * or enqueued}
   */
  Optional<Instant> due();

  /**
   * Returns the value that the caller passed for a parameter of this job run.
   *
   * @param name the name of the parameter
   * @return the value of the parameter
   * @throws io.swarm4j.model.NotFoundException if the job declares no such parameter
   */
  String parameter(String name);
}
