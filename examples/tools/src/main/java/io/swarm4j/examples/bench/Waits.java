package io.swarm4j.examples.bench;

import io.swarm4j.Convergence;
import io.swarm4j.Swarm;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * Wait helpers that throw an exception on failure. A benchmark that ignored a failed wait would
 * report the timeout as its result.
 */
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
