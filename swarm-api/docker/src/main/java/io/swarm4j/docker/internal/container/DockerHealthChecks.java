package io.swarm4j.docker.internal.container;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.ContainerConfig;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.HealthTimes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts health checks between the swarm's model and the Engine API's format. */
public final class DockerHealthChecks {
  private static final String NONE = "NONE";
  private static final String COMMAND = "CMD";
  private static final String SHELL = "CMD-SHELL";
  private static final long MIN_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

  private DockerHealthChecks() {}

  /**
   * Returns whether the engine can run the check itself, which is the case for command and shell
   * probes.
   */
  public static boolean isForEngine(HealthCheck check) {
    return check.probe() instanceof Probe.Exec || check.probe() instanceof Probe.Shell;
  }

  /**
   * Returns the health check setting with which a container is created.
   *
   * <p>If the spec has a command or shell check, the result is that check. For any other kind of
   * check, the result disables the image's check. If the spec has no check, the result holds only
   * the spec's timings for the image's check, or is null to leave the image's check unchanged.
   */
  static com.github.dockerjava.api.model.@Nullable HealthCheck toEngine(ContainerSpec spec) {
    HealthCheck check = spec.health();
    var result = new com.github.dockerjava.api.model.HealthCheck();
    if (check == null) {
      HealthTimes times = spec.healthTimes();
      return times == null
          ? null
          : result
              .withInterval(nanos(times.interval()))
              .withTimeout(nanos(times.timeout()))
              .withRetries(times.retries())
              .withStartPeriod(nanos(times.startPeriod()))
              .withStartInterval(nanos(times.startInterval()));
    }
    if (check.probe() instanceof Probe.Exec exec) {
      List<String> words = new ArrayList<>(List.of(COMMAND));
      words.addAll(exec.command());
      result.withTest(words);
    } else if (check.probe() instanceof Probe.Shell shell) {
      result.withTest(List.of(SHELL, shell.line()));
    } else {
      return none();
    }
    return result
        .withInterval(nanos(check.interval()))
        .withTimeout(nanos(check.timeout()))
        .withRetries(check.retries())
        .withStartPeriod(nanos(check.startPeriod()))
        .withStartInterval(nanos(check.startInterval()));
  }

  /**
   * Raises the health check intervals that a container would inherit from its image to at least 100
   * ms.
   */
  public static void keepMinimumInterval(
      CreateContainerCmd command, @Nullable ContainerConfig image) {
    var inherited = image == null ? null : image.getHealthcheck();
    if (inherited == null) {
      return;
    }
    var own =
        Objects.requireNonNullElseGet(
            command.getHealthcheck(), com.github.dockerjava.api.model.HealthCheck::new);
    if (inheritsTooShort(own.getInterval(), inherited.getInterval())) {
      command.withHealthcheck(own.withInterval(MIN_INTERVAL_NANOS));
    }
    if (inheritsTooShort(own.getStartInterval(), inherited.getStartInterval())) {
      command.withHealthcheck(own.withStartInterval(MIN_INTERVAL_NANOS));
    }
  }

  private static boolean inheritsTooShort(@Nullable Long own, @Nullable Long inherited) {
    return duration(own) == null
        && inherited != null
        && inherited != 0
        && inherited < MIN_INTERVAL_NANOS;
  }

  /** Returns the setting that disables the engine's health check, even if the image defines one. */
  public static com.github.dockerjava.api.model.HealthCheck none() {
    return new com.github.dockerjava.api.model.HealthCheck().withTest(List.of(NONE));
  }

  /**
   * Converts an image's health check to the swarm's model. The result is empty if the image has no
   * check or disables it.
   */
  static Optional<HealthCheck> ofImage(
      com.github.dockerjava.api.model.@Nullable HealthCheck check) {
    List<String> test =
        check == null ? List.of() : Objects.requireNonNullElse(check.getTest(), List.of());
    if (check == null || test.size() < 2) {
      return Optional.empty();
    }
    Probe probe =
        test.get(0).equals(SHELL)
            ? new Probe.Shell(test.get(1))
            : new Probe.Exec(test.subList(1, test.size()));
    return Optional.of(
        new HealthCheck(
            probe,
            duration(check.getInterval()),
            duration(check.getTimeout()),
            Objects.requireNonNullElse(check.getRetries(), 0),
            duration(check.getStartPeriod()),
            duration(check.getStartInterval())));
  }

  private static long nanos(@Nullable Duration duration) {
    return duration == null ? 0 : duration.toNanos();
  }

  private static @Nullable Duration duration(@Nullable Long nanos) {
    return nanos == null || nanos == 0 ? null : Duration.ofNanos(nanos);
  }
}
