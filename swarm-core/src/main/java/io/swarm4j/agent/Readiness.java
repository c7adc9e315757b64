package io.swarm4j.agent;

import io.swarm4j.model.Ip;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.TaskHealth;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.time.Loop;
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
 * <p>This class owns the task's {@link HealthChecks} and {@link PortWatch}, and is confined to the
 * agent's loop.
 */
final class Readiness implements HealthChecks.Listener {
  private final Loop loop;
  private final TaskRun run;
  private @Nullable HealthChecks health;
  private @Nullable PortWatch ports;
  private boolean passedChecks;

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
    ServiceSpec service = run.assignment().service();
    ports = new PortWatch(loop, container, service, this::update);
    TaskStatus status = run.status();
    boolean passed = status.state() == TaskState.RUNNING;
    TaskHealth known =
        passed ? Objects.requireNonNullElse(status.health(), TaskHealth.PASSED) : null;
    boolean onTrial =
        run.assignment().task().takeover() != null || service.effectiveUpdate().canaries() > 0;
    HealthChecks checks = HealthChecks.of(loop, container, service, known, onTrial, this);
    if (checks == null) {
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
    if (ports != null) {
      ports.close();
    }
    if (health != null) {
      health.close();
      health = null;
    }
  }
}
