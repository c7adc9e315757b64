package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.internal.RecordText;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Specifies how the swarm checks the health of a task.
 *
 * <pre>{@code
 * HealthCheck check = HealthCheck.http(8080, "/health").withRetries(3);
 * swarm.services().apply(ServiceSpec.of("web", "shop:1").withHealthCheck(check));
 * }</pre>
 *
 * <p>With this check, a task receives traffic after its first successful probe, and is replaced
 * after three consecutive failures. A duration of zero selects the default, as null does. Any other
 * duration must be at least 1 ms. See {@code docs/health.md} in the manual.
 *
 * @param probe the test that is run against the task
 * @param interval the time between two probes, or null for 30 seconds
 * @param timeout the time after which a probe counts as failed, or null for 30 seconds
 * @param retries the number of consecutive failures that make a task unhealthy, or 0 for the
 *     default of 3
 * @param startPeriod the time after the task's start during which failures are not counted, or null
 *     for none
 * @param startInterval the time between two probes during the start period, or null for 5 seconds
 */
@RecordBuilder
public record HealthCheck(
    Probe probe,
    @Nullable Duration interval,
    @Nullable Duration timeout,
    int retries,
    @Nullable Duration startPeriod,
    @Nullable Duration startInterval)
    implements HealthCheckBuilder.With {

  /** A health check that disables the check that the image defines. */
  public static final HealthCheck DISABLED =
      new HealthCheck(new Probe.Disabled(), null, null, 0, null, null);

  private static final Duration MIN_DURATION = Duration.ofMillis(1);

  /**
   * Creates and validates a health check.
   *
   * @param probe the test that is run against the task
   * @param interval the time between two probes, or null for 30 seconds
   * @param timeout the time after which a probe counts as failed, or null for 30 seconds
   * @param retries the number of consecutive failures that make a task unhealthy, or 0 for the
   *     default of 3
   * @param startPeriod the time after the task's start during which failures are not counted, or
   *     null for none
   * @param startInterval the time between two probes during the start period, or null for 5 seconds
   * @throws InvalidSpecException if the probe is missing, the number of retries is negative, or a
   *     duration is out of range
   */
  public HealthCheck {
    Check check = Check.of("HealthCheck").present(probe, "probe");
    checkTimes(check, interval, timeout, retries, startPeriod, startInterval).orThrow();
  }

  /**
   * Returns a check that sends an HTTP GET request, and expects a status from 200 to 399.
   *
   * <p>The task has two minutes to start, and is probed every second until it first succeeds. After
   * that, it is probed every five seconds, and is replaced after three consecutive failures. To
   * change a timing, call a method such as {@code withStartPeriod} on the result.
   *
   * @param port the port on which the task listens
   * @param path the request path, such as {@code /health}
   * @return the health check
   * @throws InvalidSpecException if the port is out of range, or the path does not start with a
   *     slash
   * @since 0.12.0
   */
  public static HealthCheck http(int port, String path) {
    return withServerTimings(new Probe.Http(port, path));
  }

  /**
   * Returns a check that opens a TCP connection to the task. It has the timings of {@link #http}.
   *
   * @param port the port on which the task listens
   * @return the health check
   * @throws InvalidSpecException if the port is out of range
   * @since 0.12.0
   */
  public static HealthCheck tcp(int port) {
    return withServerTimings(new Probe.Tcp(port));
  }

  /**
   * Returns a check that runs a command line with the task's shell, and expects the exit code 0. It
   * has the timings of {@link #http}.
   *
   * @param line the command line, such as {@code pg_isready -h 127.0.0.1}
   * @return the health check
   * @throws InvalidSpecException if the command line is null or blank
   * @since 0.12.0
   */
  public static HealthCheck shell(String line) {
    return withServerTimings(new Probe.Shell(line));
  }

  private static HealthCheck withServerTimings(Probe probe) {
    return new HealthCheck(
        probe, Duration.ofSeconds(5), null, 0, Duration.ofMinutes(2), Duration.ofSeconds(1));
  }

  /**
   * Validates the timing of a health check. Each duration must be null, zero, or at least 1 ms.
   *
   * @param check the check that collects the faults
   * @param interval the time between two probes
   * @param timeout the time after which a probe counts as failed
   * @param retries the number of consecutive failures that make a task unhealthy
   * @param startPeriod the time after the task's start during which failures are not counted
   * @param startInterval the time between two probes during the start period
   * @return the given check
   */
  static Check checkTimes(
      Check check,
      @Nullable Duration interval,
      @Nullable Duration timeout,
      int retries,
      @Nullable Duration startPeriod,
      @Nullable Duration startInterval) {
    check.that(retries >= 0, "retries", retries, "0 (default 3) or more");
    checkDuration(check, interval, "interval");
    checkDuration(check, timeout, "timeout");
    checkDuration(check, startPeriod, "startPeriod");
    checkDuration(check, startInterval, "startInterval");
    return check;
  }

  private static void checkDuration(Check check, @Nullable Duration value, String component) {
    check.duration(value, component);
    check.that(
        value == null || value.isZero() || value.isNegative() || value.compareTo(MIN_DURATION) >= 0,
        component,
        value,
        "0 (default) or at least 1ms");
  }

  /** The test that a health check runs against a task, such as a command or an HTTP request. */
  public sealed interface Probe {
    /** A probe that is never run. It disables the health check that the image defines. */
    record Disabled() implements Probe {}

    /**
     * A probe that runs a command inside the task, without a shell. The probe succeeds if the
     * command exits with code 0.
     *
     * @param command the program and its arguments
     */
    record Exec(List<String> command) implements Probe {
      /**
       * Creates a probe that runs a command.
       *
       * @param command the program and its arguments
       * @throws InvalidSpecException if the command is null or empty
       */
      public Exec {
        command = Copies.list(command);
        Check.of("Probe.Exec")
            .that(!command.isEmpty(), Fault.Code.MISSING, "command", command, "a command")
            .orThrow();
      }

      /** {@return a description that hides the values which could be passwords, as events do} */
      @Override
      public String toString() {
        return RecordText.of(this);
      }
    }

    /**
     * A probe that runs a command line with the task's shell. The probe succeeds if the shell exits
     * with code 0.
     *
     * @param line the command line
     */
    record Shell(String line) implements Probe {
      /**
       * Creates a probe that runs a shell command line.
       *
       * @param line the command line
       * @throws InvalidSpecException if the command line is null or blank
       */
      public Shell {
        Check.of("Probe.Shell")
            .that(
                line != null && !line.isBlank(), Fault.Code.MISSING, "line", line, "a command line")
            .orThrow();
      }

      /** {@return a description that hides the values which could be passwords, as events do} */
      @Override
      public String toString() {
        return RecordText.of(this);
      }
    }

    /**
     * A probe that sends an HTTP GET request to the task. The probe succeeds if the response has a
     * status from 200 to 399.
     *
     * @param port the port on which the task listens, from 1 to 65535
     * @param path the request path, which must start with a slash
     */
    record Http(int port, String path) implements Probe {
      /**
       * Creates a probe that sends an HTTP request.
       *
       * @param port the port on which the task listens, from 1 to 65535
       * @param path the request path, which must start with a slash
       * @throws InvalidSpecException if the port is out of range, or the path does not start with a
       *     slash
       */
      public Http {
        Check.of("Probe.Http")
            .that(port >= 1 && port <= 65535, "port", port, "1 to 65535")
            .that(path != null && path.startsWith("/"), "path", path, "a path that starts with /")
            .orThrow();
      }

      /** {@return a description that hides the values which could be passwords, as events do} */
      @Override
      public String toString() {
        return RecordText.of(this);
      }
    }

    /**
     * A probe that opens a TCP connection to the task. The probe succeeds if the task accepts the
     * connection.
     *
     * @param port the port on which the task listens, from 1 to 65535
     */
    record Tcp(int port) implements Probe {
      /**
       * Creates a probe that opens a TCP connection.
       *
       * @param port the port on which the task listens, from 1 to 65535
       * @throws InvalidSpecException if the port is out of range
       */
      public Tcp {
        Check.of("Probe.Tcp")
            .that(port >= 1 && port <= 65535, "port", port, "1 to 65535")
            .orThrow();
      }
    }

    /**
     * A probe that calls Java code which the embedding application has registered as a health
     * check.
     *
     * @param name the name under which the check is registered
     */
    record Callback(String name) implements Probe {
      /**
       * Creates a probe that calls a registered check.
       *
       * @param name the name under which the check is registered
       * @throws InvalidSpecException if the name is null or blank
       */
      public Callback {
        Check.of("Probe.Callback")
            .that(
                name != null && !name.isBlank(),
                Fault.Code.MISSING,
                "name",
                name,
                "the name under which the health check callback is registered")
            .orThrow();
      }

      /** {@return a description that hides the values which could be passwords, as events do} */
      @Override
      public String toString() {
        return RecordText.of(this);
      }
    }
  }
}
