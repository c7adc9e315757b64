package io.swarm4j.orchestrator.internal;

import io.swarm4j.store.Transaction;
import io.swarm4j.time.Timer;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/** The clock that decides when work is due. The leader's {@code Control} implements it. */
public interface DueClock {
  /**
   * Returns the latest time that a majority of the managers' clocks has reached, or an empty value
   * while too few managers have reported their clocks.
   */
  Optional<Instant> reached(Transaction tx);

  /** Runs {@code work} each time that a test advances the clock, until the result is cancelled. */
  Timer onAdvance(Consumer<Transaction> work);
}
