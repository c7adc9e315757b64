package io.swarm4j.sim;

import java.time.Duration;
import java.util.List;

/**
 * Thrown when a simulated swarm violates an invariant. The message contains the invariant, the
 * virtual time and the seed that reproduces the run.
 */
public final class InvariantViolation extends AssertionError {
  private static final long serialVersionUID = 1L;

  private final transient List<String> timeline;
  private final String invariant;
  private final String breach;
  private final Duration at;

  InvariantViolation(
      String invariant, String breach, long seed, Duration at, List<String> timeline) {
    super(
        invariant
            + "\n  breach: "
            + breach
            + "\n  seed:   "
            + seed
            + "\n  at:     "
            + at
            + " of virtual time");
    this.invariant = invariant;
    this.breach = breach;
    this.at = at;
    this.timeline = List.copyOf(timeline);
  }

  /** Returns the name of the violated invariant. */
  public String invariant() {
    return invariant;
  }

  /** Returns a description of how the invariant was violated. */
  public String breach() {
    return breach;
  }

  /** Returns the virtual time from the start of the swarm until the violation. */
  public Duration at() {
    return at;
  }

  /** Returns the last lines of the trace before the violation, oldest first. */
  public List<String> timeline() {
    return timeline;
  }
}
