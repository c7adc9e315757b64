package io.swarm4j.examples.check;

import java.io.PrintStream;
import java.time.Duration;

/** Runs checks one after another and prints the result of each on one line. */
final class Checklist {
  private final PrintStream out;
  private final long start = System.nanoTime();
  private int passed;
  private int failed;

  /** Thrown when a check observes something other than what it expected. */
  static final class Mismatch extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Mismatch(String expected, Object seen) {
      super("expected " + expected + ", saw " + seen);
    }
  }

  /** One item of a checklist. */
  @FunctionalInterface
  interface Check {

    /**
     * Runs the check.
     *
     * @return details to print after the check's name, or an empty string
     * @throws Mismatch if the check fails
     */
    String run() throws Exception;
  }

  Checklist(PrintStream out) {
    this.out = out;
  }

  /** Fails the current check with a {@link Mismatch} unless {@code holds} is true. */
  static void expect(boolean holds, String expected, Object seen) {
    if (!holds) {
      throw new Mismatch(expected, seen);
    }
  }

  /**
   * Runs a check and prints its result. A failure is counted but not thrown, so that later checks
   * still run.
   */
  void check(String what, Check check) {
    try {
      String more = check.run();
      passed++;
      out.println("ok   " + what + (more.isEmpty() ? "" : " (" + more + ")"));
    } catch (Mismatch mismatch) {
      failed++;
      out.println("FAIL " + what + ": " + mismatch.getMessage());
    } catch (Exception failure) {
      failed++;
      out.println("FAIL " + what + ": expected no failure, saw " + failure);
    }
  }

  /** Prints that a check cannot run on this machine. This does not count as a failure. */
  void skip(String what, String why) {
    out.println("skip " + what + ": " + why);
  }

  /** Prints the totals and returns whether all checks have passed. */
  boolean summary() {
    Duration took = Duration.ofNanos(System.nanoTime() - start);
    out.printf(
        java.util.Locale.ROOT,
        "%s: %d checks passed, %d failed, in %.1f s%n",
        failed == 0 ? "OK" : "FAILED",
        passed,
        failed,
        took.toMillis() / 1000.0);
    return failed == 0;
  }
}
