package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.Container.ProbeResult;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.TaskHealth;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs one health check of a task periodically, with Docker's rules, until the monitor is closed.
 *
 * <p>The first probe runs after one interval. The task is healthy after the first success, and
 * unhealthy after {@code retries} consecutive failures. Failures during the start period are not
 * counted until a probe has succeeded.
 *
 * <p>Only one probe runs at a time. While the runtime has not answered a probe, each further probe
 * that is due counts as failed without being run.
 */
final class HealthMonitor implements RunningCheck {
  private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(30);
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration DEFAULT_START_INTERVAL = Duration.ofSeconds(5);
  private static final int DEFAULT_RETRIES = 3;

  /**
   * How long the monitor waits beyond the probe's timeout, which the runtime should enforce, before
   * it counts the probe as failed.
   */
  private static final Duration TIMEOUT_MARGIN = Duration.ofSeconds(1);

  private static final int SILENT = -1;

  private final Loop loop;
  private final Container container;
  private final String name;
  private final HealthCheck check;
  private final BiConsumer<RunningCheck, TaskHealth.Result> listener;
  private final MonotonicTime startPeriodEnd;
  private TaskHealth.State verdict;
  private int failures;
  private @Nullable CompletionStage<ProbeResult> pendingProbe;
  private boolean overdue;
  private Timer timer;
  private boolean closed;

  /**
   * Creates the monitor and schedules its first probe.
   *
   * @param name the name of the check in its results
   * @param verdict the state that is known from before a restart of the agent, or {@code STARTING}
   * @param listener receives each result after the verdict has been updated
   */
  HealthMonitor(
      Loop loop,
      Container container,
      String name,
      HealthCheck check,
      TaskHealth.State verdict,
      BiConsumer<RunningCheck, TaskHealth.Result> listener) {
    this.loop = loop;
    this.container = container;
    this.name = name;
    this.check = check;
    this.verdict = verdict;
    this.listener = listener;
    this.startPeriodEnd = MonotonicTime.now(loop).plus(or(check.startPeriod(), Duration.ZERO));
    this.timer = loop.schedule(interval(), this::probe);
  }

  private static Duration or(@Nullable Duration value, Duration fallback) {
    return value == null || value.isZero() ? fallback : value;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public TaskHealth.State verdict() {
    return verdict;
  }

  @Override
  public int failures() {
    return failures;
  }

  private boolean inStartPeriod() {
    return verdict == TaskHealth.State.STARTING && MonotonicTime.now(loop).isBefore(startPeriodEnd);
  }

  private Duration interval() {
    return inStartPeriod()
        ? or(check.startInterval(), DEFAULT_START_INTERVAL)
        : or(check.interval(), DEFAULT_INTERVAL);
  }

  private void probe() {
    Instant start = loop.now();
    Duration timeout = or(check.timeout(), DEFAULT_TIMEOUT);
    if (pendingProbe != null) {
      judge(start, new ProbeResult(false, SILENT, "the previous health probe has not finished"));
      return;
    }
    CompletionStage<ProbeResult> answer = ask(timeout);
    pendingProbe = answer;
    timer =
        loop.schedule(
            timeout.plus(TIMEOUT_MARGIN),
            () -> {
              overdue = true;
              judge(start, ProbeResult.late(timeout));
            });
    answer.whenComplete((result, failure) ->
        loop.execute(() -> {
          boolean inTime = !overdue;
          pendingProbe = null;
          overdue = false;
          if (inTime) {
            judge(start, failure == null ? result : failed(failure));
          }
        }));
  }

  private static ProbeResult failed(Throwable failure) {
    return new ProbeResult(false, SILENT, Objects.toString(failure.getMessage()));
  }

  private CompletionStage<ProbeResult> ask(Duration timeout) {
    try {
      return container.probe(check.probe(), timeout);
    } catch (RuntimeException fault) {
      return CompletableFuture.failedFuture(fault);
    }
  }

  private void judge(Instant start, ProbeResult result) {
    if (closed) {
      return;
    }
    if (result.healthy()) {
      failures = 0;
      verdict = TaskHealth.State.HEALTHY;
    } else if (!inStartPeriod()) {
      int retries = check.retries() == 0 ? DEFAULT_RETRIES : check.retries();
      failures = Math.min(failures + 1, retries);
      if (failures == retries) {
        verdict = TaskHealth.State.UNHEALTHY;
      }
    }
    timer.cancel();
    timer = loop.schedule(interval(), this::probe);
    listener.accept(
        this, new TaskHealth.Result(name, start, loop.now(), result.exitCode(), result.output()));
  }

  @Override
  public void close() {
    closed = true;
    timer.cancel();
  }
}
