package io.swarm4j;

import java.time.Instant;
import java.util.Optional;

/**
 * The lease on one run of a worker that runs on a schedule or on request. The worker's code
 * receives it as its argument; see {@link Workers}.
 *
 * <p>When the lease ends, the code may still finish within the stop grace period, and is
 * interrupted only after that period. The run counts as done if the code returns normally. However,
 * if the code was interrupted, or has learned from {@link #isHeld} or {@link #awaitEnd} that the
 * lease has ended, the run is repeated on another member.
 */
public interface Call extends Lease {

  /**
   * {@return the number of the run, which stays the same if the run is repeated on another member}
   */
  int run();

  /**
   * {@return the time for which the run was scheduled, or empty if the run was started on request}
   */
  Optional<Instant> due();

  /**
   * Returns the value that the caller passed for a parameter.
   *
   * @param name the name of the parameter
   * @return the value of the parameter
   * @throws io.swarm4j.model.NotFoundException if the worker declares no such parameter
   */
  String parameter(String name);
}
