package io.swarm4j;

import java.time.Instant;
import java.util.Optional;

/**
 * The lease on one run of a job that the application declares in code, which runs on a schedule or
 * on request. The job's code receives the lease as its argument; see {@link Workers}.
 *
 * <p>When the lease ends, the code may still finish within the stop grace period, and is
 * interrupted only after that period. The run counts as done if the code returns normally. However,
 * if the code was interrupted, or has learned from {@link #isHeld} or {@link #awaitEnd} that the
 * lease has ended, the run is repeated on another member of the cluster.
 */
public interface Call extends Lease {

  /**
   * {@return the number of the run, which stays the same if the run is repeated on another member}
   */
  int run();

  /**
   * Returns the idempotency key of this run, for the writes that the run makes to other systems.
   *
   * <p>Every attempt of one run has the same key. Two runs of one worker have different keys, also
   * after a backup was restored or the worker was removed and declared again. A scheduled run is
   * identified by its due time, so it keeps its key when a restore makes the schedule repeat it.
   *
   * <pre>{@code
   * workers.job("pay", List.of("bill"), call -> bank.pay(call.parameter("bill"), call.key()));
   * }</pre>
   *
   * @return printable ASCII text of at most 64 characters
   * @since 0.5.0
   */
  default String key() {
    return due().map(due -> "due-" + due).orElseGet(() -> "run-" + run());
  }

  /**
   * {@return the time for which the run was scheduled, or empty if the run was started on request}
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
