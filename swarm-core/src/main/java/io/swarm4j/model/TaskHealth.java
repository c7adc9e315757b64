package io.swarm4j.model;

import java.time.Instant;
import java.util.List;

/**
 * The combined result of a task's health checks.
 *
 * <p>A node reports the health only when the state, the readiness or the failing streak changes,
 * not after every probe.
 *
 * @param state the overall state of all checks
 * @param ready whether the task may receive traffic, which is never the case before it is running
 * @param failingStreak the number of consecutive failures of the check that has been failing the
 *     longest, capped at its number of retries
 * @param log the most recent probe results, oldest first. At most {@value #MOST_RESULTS} are kept
 */
public record TaskHealth(State state, boolean ready, int failingStreak, List<Result> log) {
  /** The maximum number of probe results in {@link #log()}. */
  public static final int MOST_RESULTS = 5;

  /** The maximum number of characters that are kept of a probe's output. */
  public static final int MOST_OUTPUT = 512;

  /** The health of a task before its first probe has run. */
  public static final TaskHealth STARTING = new TaskHealth(State.STARTING, false, 0, List.of());

  /**
   * The health that is assumed for a task that has passed its checks, but for which no details were
   * reported.
   */
  public static final TaskHealth PASSED = new TaskHealth(State.HEALTHY, true, 0, List.of());

  /**
   * Creates the health of a task. A null log is treated as empty.
   *
   * @param state the overall state of all checks
   * @param ready whether the task may receive traffic, which is never the case before it is running
   * @param failingStreak the number of consecutive failures of the check that has been failing the
   *     longest, capped at its number of retries
   * @param log the most recent probe results, oldest first
   */
  public TaskHealth {
    log = Copies.list(log);
  }

  /** The overall health state of a task. The names are the same as in Docker. */
  public enum State {
    /** Not all checks have succeeded yet, and no check has exhausted its retries. */
    STARTING,
    /** All health checks of the task have succeeded. */
    HEALTHY,
    /** A check has reached its limit of consecutive failures. */
    UNHEALTHY
  }

  /**
   * The result of one execution of a probe.
   *
   * @param check the name of the check, which is {@code health}, {@code startup}, {@code readiness}
   *     or {@code liveness}
   * @param start the time at which the probe started
   * @param end the time at which the probe finished
   * @param exitCode 0 if the probe succeeded, the exit code of a failed command, or -1 if the probe
   *     could not be run or did not respond in time
   * @param output the beginning of the probe's output
   */
  public record Result(String check, Instant start, Instant end, int exitCode, String output) {
    /**
     * Creates a probe result, and truncates the output to {@value TaskHealth#MOST_OUTPUT}
     * characters.
     *
     * @param check the name of the check, which is {@code health}, {@code startup}, {@code
     *     readiness} or {@code liveness}
     * @param start the time at which the probe started
     * @param end the time at which the probe finished
     * @param exitCode 0 if the probe succeeded, the exit code of a failed command, or -1 if the
     *     probe could not be run or did not respond in time
     * @param output the beginning of the probe's output
     */
    public Result {
      output = output.length() > MOST_OUTPUT ? output.substring(0, MOST_OUTPUT) : output;
    }
  }
}
