package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.HealthState;
import com.github.dockerjava.api.command.HealthStateLog;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.HealthCheck;
import io.swarm4j.agent.Container.HealthListener;
import io.swarm4j.model.Reason;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the latest result of the health check that the engine runs for one container, and
 * forwards results to a listener. This class is thread-safe.
 */
final class EngineHealth {
  private static final int DEFAULT_RETRIES = 3;

  private @Nullable HealthListener listener;
  private @Nullable HealthState last;

  synchronized AutoCloseable follow(HealthListener newListener) {
    listener = newListener;
    if (last != null) {
      found(last);
    }
    return () -> {
      synchronized (this) {
        listener = null;
      }
    };
  }

  /**
   * Forwards the health of an inspected container, unless the engine shows it as unhealthy without
   * enough failed probes. The engine does so from the start of a pause until the next successful
   * probe.
   *
   * @return whether the health was forwarded
   */
  synchronized boolean accept(InspectContainerResponse found) {
    HealthState state = found.getState().getHealth();
    if ("unhealthy".equals(state.getStatus()) && !hasFailed(found, state)) {
      return false;
    }
    found(state);
    return true;
  }

  private boolean hasFailed(InspectContainerResponse found, HealthState state) {
    HealthCheck check =
        Objects.requireNonNullElseGet(found.getConfig().getHealthcheck(), HealthCheck::new);
    int retries = Objects.requireNonNullElse(check.getRetries(), 0);
    retries = retries > 0 ? retries : DEFAULT_RETRIES;
    if (Objects.requireNonNullElse(state.getFailingStreak(), 0) < retries) {
      return false;
    }
    long startPeriod = Objects.requireNonNullElse(check.getStartPeriod(), 0L);
    List<HealthStateLog> log = Objects.requireNonNullElse(state.getLog(), List.of());
    if (startPeriod == 0 || log.isEmpty() || (last != null && "healthy".equals(last.getStatus()))) {
      return true;
    }
    // After a pause, the engine also counts the failures of the start period.
    return OffsetDateTime.parse(log.get(Math.max(0, log.size() - retries)).getStart())
        .isAfter(OffsetDateTime.parse(found.getState().getStartedAt()).plusNanos(startPeriod));
  }

  private void found(HealthState state) {
    last = state;
    if (listener == null) {
      return;
    }
    if ("healthy".equals(state.getStatus())) {
      listener.healthy();
    } else if ("unhealthy".equals(state.getStatus())) {
      int failures = Objects.requireNonNullElse(state.getFailingStreak(), 0);
      listener.unhealthy(new Reason.Unhealthy(failures, output(state.getLog())));
    }
  }

  private static String output(@Nullable List<HealthStateLog> log) {
    return log == null || log.isEmpty()
        ? ""
        : Objects.requireNonNullElse(log.getLast().getOutput(), "").strip();
  }
}
