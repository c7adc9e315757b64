package io.swarm4j;

import java.time.Instant;
import java.util.Optional;

/**
 * The lease on one run of a scheduled or called worker.
 *
 * <p>When the lease ends, the code may still finish within the stop grace period; only then is it
 * interrupted. The run is done if the code returns, unless {@link #isHeld} or {@link #awaitEnd} had
 * told it of the end: then, as after an interrupt, the run is repeated on another member.
 */
public interface Call extends Lease {

  /** The number of the run; the same when it is repeated. */
  int run();

  /** When the schedule wanted the run; empty if it was requested. */
  Optional<Instant> due();

  /**
   * The value that the caller gave.
   *
   * @throws io.swarm4j.model.NotFoundException if the worker declares no such parameter
   */
  String parameter(String name);
}
