package io.swarm4j.testing;

import org.opentest4j.TestAbortedException;

/**
 * Checks a test's requirements on the machine. A missing requirement skips the test locally, but
 * fails it in CI.
 */
public final class Surroundings {
  private Surroundings() {}

  /** Skips the test if a requirement is missing, or fails it if {@code CI=true}. */
  public static void require(boolean present, String what) {
    if (!offer(present, what)) {
      throw new TestAbortedException("this test needs " + what);
    }
  }

  /**
   * Returns whether an optional requirement is met, for a test that can do less without it. Fails
   * the test if the requirement is missing and {@code CI=true}.
   */
  public static boolean offer(boolean present, String what) {
    if (!present && "true".equals(System.getenv("CI"))) {
      throw new IllegalStateException("this test needs " + what);
    }
    return present;
  }
}
