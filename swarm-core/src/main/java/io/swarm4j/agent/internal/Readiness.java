package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.TaskHealth;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a started task counts as running and may receive traffic, and keeps the address and
 * ports in its status up to date.
 *
 * <p>A task stays in {@code STARTING} until its health checks pass. A declared port that is still
 * closed normally does not delay the task, and is only noted in the status. A task that never opens
 * such a port therefore still reaches {@code RUNNING}.
 *
 * <p>While the container is paused, its checks are suspended and the task is not ready.
 *
 * <p>This class owns the task's {@link HealthChecks} and {@link PortWatch}, and is confined to the
 * agent's loop.
 */
final class Readiness implements HealthChecks.Listener {
  /**
   * How long a paused task stays ready. During a short pause, as for {@code docker commit}, its
   * clients wait instead of being refused.
   */
  private static final Duration SHORT_PAUSE = Duration.ofSeconds(1);

  private final Loop loop;
  private final TaskRun run;
  private @Nullable HealthChecks health;
  private @Nullable PortWatch ports;
  private boolean passedChecks;
  private boolean paused;
  private boolean closed;
  private @Nullable TaskHealth beforePause;
  private Timer withdrawal = Timer.NONE;

  Readiness(Loop loop, TaskRun run) {
    this.loop = loop;
    this.run = run;
  }

  void followAddress(Container present) {
    present.onAddress(address -> loop.execute(() -> reachedAt(address)));
    present.onStandstill(code -> loop.execute(() -> amend(running -> running.withExitCode(code))));
  }

  private void reachedAt(Ip address) {
    if (run.isAssigned()) {
      boolean attached =
          run.assignment().task().attachments().stream()
              .anyMatch(each -> each.address().equals(address));
      amend(running -> running.withAddress(attached ? null : address));
    }
  }

  /**
   * Applies {@code change} to the task's container status, and reports the new status if it differs
   * from the old one. Does nothing if the task has ended or has no container status yet.
   */
  private void amend(UnaryOperator<ContainerStatus> change) {
    ContainerStatus running = run.status().container();
    if (running == null || !run.isLive()) {
      return;
    }
    ContainerStatus now = change.apply(running);
    if (!Objects.equals(now, running)) {
      run.report(run.status().withContainer(now));
    }
  }

  /**
   * Records in the task's status each port on which the task starts to listen. A task may open an
   * undeclared port after it has reached {@code RUNNING}.
   */
  void followPorts(Container present) {
    present.onPort(port -> loop.execute(() -> amend(running -> running.withExposedPort(port))));
  }

  /**
   * Starts the health checks and port probes of a task that has started. The task becomes {@code
   * RUNNING} once it has passed the checks.
   */
  void watch(Container container) {
    ports = new PortWatch(loop, container, run.assignment().service(), this::update);
    startChecks(container, run.status());
    ContainerAbilities.of(container)
        .onPause(now -> loop.execute(() -> followPause(container, now)));
  }

  void followPause(Container container, boolean now) {
    if (closed || paused == now) {
      return;
    }
    paused = now;
    if (paused) {
      stopChecks();
      beforePause = run.status().health();
      withdrawal = loop.schedule(SHORT_PAUSE, this::withdraw);
    } else {
      withdrawal.cancel();
      startChecks(container, run.status().withHealth(beforePause));
    }
  }

  private void withdraw() {
    TaskHealth last = Objects.requireNonNullElse(beforePause, TaskHealth.PASSED);
    changed(new TaskHealth(last.state(), false, last.failingStreak(), last.log()));
  }

  private void startChecks(Container container, TaskStatus status) {
    ServiceSpec service = run.assignment().service();
    boolean passed = status.state() == TaskState.RUNNING;
    TaskHealth known =
        passed ? Objects.requireNonNullElse(status.health(), TaskHealth.PASSED) : null;
    boolean onTrial =
        run.assignment().task().takeover() != null || service.effectiveUpdate().canaries() > 0;
    HealthChecks checks = HealthChecks.of(loop, container, service, known, onTrial, this);
    if (checks == null) {
      if (run.status().health()
          != null) { // A task without checks has a health only while it is paused.
        run.report(status.withHealth(null));
      }
      passed();
      return;
    }
    health = checks;
    passedChecks = passed;
    status = status.withHealth(checks.health());
    run.report(
        passed
            ? status
            : status.because(new Reason.AwaitingHealth("no health probe has succeeded yet"), ""));
    checks.start();
  }

  @Override
  public void changed(TaskHealth now) {
    if (run.isLive()) {
      run.report(run.status().withHealth(now));
    }
  }

  @Override
  public void passed() {
    passedChecks = true;
    update();
  }

  @Override
  public void failed(Reason.Unhealthy reason) {
    if (!run.isStopping()) {
      run.stop(StopCause.unhealthy(run.grace(), reason));
    }
  }

  /**
   * Moves a task that has passed its health checks to {@code RUNNING}. If the task does not listen
   * on a declared port yet, its status says so.
   *
   * <p>A task that replaces another task in start-first order is an exception. It stays {@code
   * STARTING} until it listens, because the old task is still serving the traffic.
   */
  private void update() {
    if (!passedChecks || run.isStopping() || run.isAbandoned()) {
      return;
    }
    Integer port = ports == null ? null : ports.awaited();
    Reason closed =
        port == null ? null : new Reason.AwaitingHealth("the task does not listen on port " + port);
    Takeover takeover = run.assignment().task().takeover();
    boolean held = closed != null && takeover != null && takeover.startsFirst();
    TaskStatus status = run.status();
    boolean awaited = status.reason() instanceof Reason.AwaitingHealth;
    if (status.state() == TaskState.STARTING && !held) {
      run.become(TaskState.RUNNING, "started", "", closed);
    } else if (closed != null || awaited) {
      run.report(status.because(closed, awaited ? "" : status.err()));
    }
  }

  /** Returns whether the task's status currently reports that a declared port is still closed. */
  boolean awaitsPort() {
    return !run.isAbandoned()
        && !run.isStopping()
        && ports != null
        && ports.awaited() != null
        && run.status().reason() instanceof Reason.AwaitingHealth;
  }

  void close() {
    closed = true;
    withdrawal.cancel();
    if (ports != null) {
      ports.close();
    }
    stopChecks();
  }

  private void stopChecks() {
    if (health != null) {
      health.close();
      health = null;
    }
  }
}
