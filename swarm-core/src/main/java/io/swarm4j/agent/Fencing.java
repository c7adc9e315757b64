package io.swarm4j.agent;

import io.swarm4j.agent.internal.TaskLease;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.FailoverTiming;
import io.swarm4j.model.internal.NodeTiming;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the tasks that must not keep running while their node has no contact with a leader. For use
 * on the agent's loop only.
 *
 * <p>Each such task has a {@link TaskLease}, counted from the moment at which the node sent the
 * latest message that was answered; the leader counts from the later moment at which it heard it. A
 * watchdog stops the container of an expired lease even while the agent's loop is blocked.
 */
final class Fencing {
  private static final Logger LOG = LoggerFactory.getLogger(Agent.class);

  private final NodeId node;
  private final Loop loop;
  private final Map<TaskRun, Guard> guards = new LinkedHashMap<>();
  private final Set<TaskRun> waiting = new LinkedHashSet<>();
  private Loop watchdog;
  private NodeTiming timing = NodeTiming.of(ClusterSpec.DEFAULT);

  /** When the node sent the latest message that a leader has answered. */
  private MonotonicTime answered;

  /** The latest moment for which such a leader was also confirmed by a majority. */
  private MonotonicTime confirmed;

  private boolean warned;

  Fencing(NodeId node, Loop loop) {
    this.node = node;
    this.loop = loop;
    this.watchdog = loop;
    this.answered = MonotonicTime.now(loop);
    this.confirmed = answered.minus(Duration.ofDays(365));
  }

  /** Runs the timers of leases on another loop; before the first task. */
  void watchOn(Loop newWatchdog) {
    watchdog = newWatchdog;
  }

  /** The swarm's timing as the leader last told it. */
  NodeTiming timing() {
    return timing;
  }

  /**
   * A leader has answered.
   *
   * @param sent when this node sent what was answered
   * @param unconfirmed for how long the leader may have been replaced without knowing
   */
  void renew(NodeTiming told, MonotonicTime sent, @Nullable Duration unconfirmed) {
    timing = told;
    answered = answered.max(sent);
    confirmed = confirmed.max(unconfirmed == null ? sent : sent.minus(unconfirmed));
    warned = false;
    guards.values().forEach(Guard::renew);
  }

  /** Lets the fenced tasks try again that were not admitted. */
  void resume() {
    List<TaskRun> again = List.copyOf(waiting);
    waiting.clear();
    again.forEach(TaskRun::advance);
  }

  /**
   * Whether a prepared task may start now. A fenced one gets its lease with that.
   *
   * @param current whether its assignment is of the open session; an older one may be outdated
   */
  boolean admit(TaskRun run, boolean current) {
    if (!run.isFenced()) {
      return true;
    }
    if (current && MonotonicTime.now(loop).isBefore(deadline(run))) {
      guard(run);
      return true;
    }
    waiting.add(run);
    return false;
  }

  /** A task has heard what is wanted of it. One that was found running needs no admission. */
  void assigned(TaskRun run) {
    boolean minds =
        run.isFenced()
            ? run.status().state().isAfter(TaskState.READY)
            : run.assignment().service().disconnect() instanceof DisconnectPolicy.StopAfter;
    if (minds && run.isLive() && !guards.containsKey(run)) {
      guard(run);
    }
  }

  /** Why a task has to stop, if its lease has expired; else null. */
  @Nullable StopCause expiry(TaskRun run) {
    Guard guard = guards.get(run);
    return guard == null || guard.lease.isHeld() ? null : guard.cause;
  }

  /** A task has ended, or is gone from the node. */
  void release(TaskRun run) {
    waiting.remove(run);
    Guard guard = guards.remove(run);
    if (guard != null) {
      guard.released = true;
      guard.timer.cancel();
    }
  }

  private void guard(TaskRun run) {
    Guard guard = new Guard(run);
    guards.put(run, guard);
    if (run.isFenced() && guard.container instanceof TaskLease.Holder holder) {
      holder.runUnder(guard.lease);
    }
    watchdog.execute(guard::check);
  }

  private Duration limit(TaskRun run) {
    DisconnectPolicy policy = run.assignment().service().disconnect();
    return policy instanceof DisconnectPolicy.Fence fence
        ? timing.lease(fence.after())
        : timing.isolationLimit(
            ((DisconnectPolicy.StopAfter) Objects.requireNonNull(policy)).after());
  }

  private MonotonicTime deadline(TaskRun run) {
    return (run.isFenced() ? confirmed : answered).plus(limit(run));
  }

  private StopCause cause(TaskRun run) {
    return run.isFenced() && timing.hasFailoverTime()
        ? StopCause.leaseExpired(timing.stopGrace(run.grace()), node)
        : StopCause.isolated(run.grace(), node, limit(run));
  }

  private void expired(Guard guard) {
    if (guard.run.isLive() && guard.run.isFenced() && !warned) {
      warned = true;
      LOG.warn(
          "node {}: no leader has renewed its lease of {}; it stops its fenced tasks",
          node,
          FailoverTiming.text(limit(guard.run)));
    }
    guard.run.stop(guard.cause);
  }

  /** The lease of one task, and its timer. */
  private final class Guard {
    private final TaskRun run;
    private final Container container;
    private final TaskLease lease;
    private volatile StopCause cause;
    private volatile Timer timer = Timer.NONE;
    private volatile boolean released;

    Guard(TaskRun run) {
      this.run = run;
      this.container = Objects.requireNonNull(run.container());
      this.lease = new TaskLease(loop, deadline(run));
      this.cause = cause(run);
    }

    void renew() {
      cause = cause(run);
      if (lease.renew(deadline(run))) {
        watchdog.execute(this::check);
      }
    }

    /** On the watchdog. The timer only asks the lease, so no order of events can lose an expiry. */
    void check() {
      timer.cancel();
      if (released) {
        return;
      }
      if (lease.isHeld()) {
        timer = watchdog.schedule(lease.remaining(), this::check);
      } else {
        container.stop(cause.grace());
        loop.execute(() -> expired(this));
      }
    }
  }
}
