package io.swarm4j.testing;

/**
 * Chooses how often a test repeats the same check, such as with more seeds or older versions. The
 * exhaustive check sets {@code SWARM4J_WEEKLY=true}, which child processes inherit.
 */
public final class Repetitions {
  private Repetitions() {}

  /** Returns the value for this run. The usual value must still cover every kind of fault. */
  public static <T> T of(T usual, T weekly) {
    return "true".equals(System.getenv("SWARM4J_WEEKLY")) ? weekly : usual;
  }
}
