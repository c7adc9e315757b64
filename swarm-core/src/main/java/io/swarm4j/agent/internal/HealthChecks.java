package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskHealth;
import io.swarm4j.model.TaskHealth.State;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.time.Loop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs all health checks of one task and combines their results. This class is confined to the
 * agent's loop.
 *
 * <p>The startup check runs first, and the other checks begin once it has succeeded. The task may
 * receive traffic once its Docker-style health check and its readiness check have succeeded. While
 * the readiness check fails, the task keeps running but receives no traffic. If any other check
 * fails, the task is stopped.
 */
final class HealthChecks implements AutoCloseable {
  private static final String HEALTH = "health";
  private static final String STARTUP = "startup";
  private static final String READINESS = "readiness";
  private static final String LIVENESS = "liveness";

  private final Loop loop;
  private final Container container;
  private final Listener listener;
  private final Map<String, HealthCheck> checks = new LinkedHashMap<>();
  private final List<RunningCheck> monitors = new ArrayList<>();
  private final ArrayDeque<TaskHealth.Result> log = new ArrayDeque<>();
  private TaskHealth health;
  private boolean passed;
  private long results;

  /**
   * Whether the task keeps running when it becomes unhealthy, as a container does under Docker
   * Compose. This applies only after the task has passed its health checks once.
   */
  private boolean toleratesUnhealthy;

  /** Whether an unhealthy task keeps running even if it has never passed its health checks. */
  private boolean toleratesUnhealthyStart;

  /** Receives the combined results of the health checks on the agent's loop. */
  interface Listener {
    /** Called when the task's health has changed. */
    void changed(TaskHealth health);

    /** Called once, when the task has first passed its checks and may receive traffic. */
    void passed();

    /**
     * Called once, when a check has failed and the task must be stopped. No further calls follow.
     */
    void failed(Reason.Unhealthy reason);
  }

  private HealthChecks(
      Loop loop, Container container, Listener listener, @Nullable TaskHealth known) {
    this.loop = loop;
    this.container = container;
    this.listener = listener;
    this.health = known == null ? TaskHealth.STARTING : known;
    this.log.addAll(health.log());
  }

  /**
   * Returns the health checks for a task that has started, or null if the task has none. Probing
   * begins with {@link #start}.
   *
   * @param service the spec that the task runs
   * @param known the task's health from before a restart of the agent. It is null if there was no
   *     restart, or if the task had not passed its checks by then
   * @param onTrial whether the task belongs to an update, which must learn that the task has failed
   */
  static @Nullable HealthChecks of(
      Loop loop,
      Container container,
      ServiceSpec service,
      @Nullable TaskHealth known,
      boolean onTrial,
      Listener listener) {
    ContainerSpec spec = service.task().container();
    HealthChecks all = new HealthChecks(loop, container, listener, known);
    all.toleratesUnhealthy = ComposeProject.includes(service);
    all.toleratesUnhealthyStart = ComposeProject.isContainer(service) && !onTrial;
    HealthCheck ofImage = spec.health() == null ? container.imageHealth().orElse(null) : null;
    all.add(HEALTH, spec.effectiveHealth(ofImage).orElse(null));
    if (spec.probes() != null) {
      all.add(STARTUP, known == null ? spec.probes().startup() : null);
      all.add(READINESS, spec.probes().readiness());
      all.add(LIVENESS, spec.probes().liveness());
    }
    all.passed = known != null;
    return all.checks.isEmpty() ? null : all;
  }

  private void add(String name, @Nullable HealthCheck check) {
    if (check != null && !(check.probe() instanceof Probe.Disabled)) {
      checks.put(name, check);
    }
  }

  /** Returns the task's most recently published health. */
  TaskHealth health() {
    return health;
  }

  /** Starts the startup check, or all checks if the task has no startup check. */
  void start() {
    if (checks.containsKey(STARTUP)) {
      monitor(STARTUP);
    } else {
      startAll();
    }
  }

  private void startAll() {
    checks.keySet().forEach(this::monitor);
    if (!passed && gates().isEmpty()) {
      pass();
    }
  }

  private void monitor(String name) {
    State known =
        !passed
            ? State.STARTING
            : name.equals(READINESS) && !health.ready() ? State.UNHEALTHY : State.HEALTHY;
    HealthCheck check = Objects.requireNonNull(checks.get(name));
    RunningCheck running =
        name.equals(HEALTH)
            ? FollowedCheck.of(loop, container, name, check, known, this::judged)
                .orElseGet(() -> probing(name, check, known))
            : probing(name, check, known);
    monitors.add(running);
  }

  private RunningCheck probing(String name, HealthCheck check, State known) {
    return new HealthMonitor(loop, container, name, check, known, this::judged);
  }

  /**
   * Returns the checks that must succeed before the task receives traffic, which are all except the
   * liveness check.
   */
  private List<RunningCheck> gates() {
    return monitors.stream().filter(monitor -> !monitor.name().equals(LIVENESS)).toList();
  }

  private void judged(RunningCheck monitor, TaskHealth.Result result) {
    log.add(result);
    results++;
    if (log.size() > TaskHealth.MOST_RESULTS) {
      log.remove();
    }
    if (monitor.verdict() == State.UNHEALTHY
        && !monitor.name().equals(READINESS)
        && !(passed ? toleratesUnhealthy : toleratesUnhealthyStart)) {
      publish();
      close();
      String detail =
          monitor.name().equals(HEALTH) ? result.output() : monitor.name() + ": " + result.output();
      listener.failed(new Reason.Unhealthy(monitor.failures(), detail));
    } else if (monitor.name().equals(STARTUP) && monitor.verdict() == State.HEALTHY) {
      monitor.close();
      monitors.remove(monitor);
      checks.remove(STARTUP);
      startAll();
      publish();
    } else if (!passed && allHealthy(gates())) {
      pass();
    } else {
      publish();
    }
  }

  private static boolean allHealthy(List<RunningCheck> some) {
    return some.stream().allMatch(monitor -> monitor.verdict() == State.HEALTHY);
  }

  private void pass() {
    passed = true;
    publish();
    listener.passed();
  }

  private void publish() {
    boolean ready =
        passed
            && monitors.stream()
                .noneMatch(monitor ->
                    monitor.name().equals(READINESS) && monitor.verdict() == State.UNHEALTHY);
    int streak = monitors.stream().mapToInt(RunningCheck::failures).max().orElse(0);
    State state = state();
    if (state != health.state()
        || ready != health.ready()
        || streak != health.failingStreak()
        || hasNewCause()) {
      health = new TaskHealth(state, ready, streak, List.copyOf(log));
      listener.changed(health);
    }
  }

  /**
   * Returns whether the task's health should be published again because the output of a health
   * check has changed. This applies only to a task of a Compose project that has not passed its
   * checks yet.
   *
   * <p>A failed check during the start period does not change the health state, but its output
   * explains why the project is waiting. To limit the number of updates, the output is compared
   * only when the number of results is a power of two.
   */
  private boolean hasNewCause() {
    List<TaskHealth.Result> known = health.log();
    return toleratesUnhealthy
        && !passed
        && Long.bitCount(results) == 1
        && (known.isEmpty() || !known.getLast().output().equals(log.getLast().output()));
  }

  private State state() {
    if (monitors.stream().anyMatch(monitor -> monitor.verdict() == State.UNHEALTHY)) {
      return State.UNHEALTHY;
    }
    return monitors.isEmpty() || allHealthy(monitors) ? State.HEALTHY : State.STARTING;
  }

  @Override
  public void close() {
    monitors.forEach(RunningCheck::close);
    monitors.clear();
  }
}
