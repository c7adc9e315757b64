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
 * Watches whether and where a task that has started can be reached: its health checks, its ports
 * and its address. For use on the agent's loop only.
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

  /** Tells news of the container of a task that has not ended. */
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

  /** Code may open a port that nothing declares, after it counts as running. */
  void followPorts(Container present) {
    present.onPort(port -> loop.execute(() -> amend(running -> running.withExposedPort(port))));
  }

  /** Starts the health checks of a task, which runs once it has passed them. */
  void watch(Container container) {
    ServiceSpec service = run.assignment().service();
    ports = new PortWatch(loop, container, service, this::update);
    TaskStatus status = run.status();
    boolean passed = status.state() == TaskState.RUNNING;
    TaskHealth known =
        passed ? Objects.requireNonNullElse(status.health(), TaskHealth.PASSED) : null;
    HealthChecks checks = HealthChecks.of(loop, container, service, known, this);
    if (checks == null) {
      passed();
      return;
    }
    health = checks;
    passedChecks = passed;
    status = status.withHealth(checks.health());
    run.report(
        passed ? status : status.because(new Reason.AwaitingHealth("no successful probe yet"), ""));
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
   * A task runs once it has passed its checks, and says so if a declared port is still closed. One
   * that starts beside its predecessor needs no traffic before it listens, and stays starting.
   */
  private void update() {
    if (!passedChecks || run.isStopping() || run.isAbandoned()) {
      return;
    }
    Integer port = ports == null ? null : ports.awaited();
    Reason closed =
        port == null ? null : new Reason.AwaitingHealth("it does not listen on port " + port);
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

  /** Whether the task's status says that a port is still closed. */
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
