package io.swarm4j.examples.bench;

import io.swarm4j.Convergence;
import io.swarm4j.Swarm;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.function.Predicate;

/** Ends a benchmark whose wait has failed, because its figure would be that of the time-out. */
final class Waits {
  private Waits() {}

  static void converged(Convergence outcome) {
    if (!outcome.isConverged()) {
      throw new IllegalStateException(outcome.toString());
    }
  }

  static void until(Swarm swarm, Predicate<View> condition, Duration timeout) {
    if (!swarm.await(condition, timeout)) {
      throw new IllegalStateException("the swarm has not reached the expected state in " + timeout);
    }
  }
}
