package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.model.internal.FenceLabels;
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
 * Stops the tasks that must not keep running while their node has no contact with a leader. These
 * are fenced tasks, which must never run alongside their replacement, and tasks with a {@code
 * StopAfter} disconnect policy.
 *
 * <p>This class owns a {@link TaskLease} and a timer for each such task. The node counts a lease
 * from the moment at which it sent its latest acknowledged message. The leader counts from the
 * later moment at which it received that message, so the lease always expires on the node first.
 * The cost is that a healthy task is stopped whenever no leader is reachable for the length of a
 * lease.
 *
 * <p>This class is confined to the agent's loop. Only the timers may run on a separate watchdog
 * loop, so that a container is stopped even while the agent's loop is blocked.
 */
final class Fencing {
  private static final Logger LOG = LoggerFactory.getLogger(Agent.class);

  private final NodeId node;
  private final Loop loop;
  private final Map<TaskRun, Guard> guards = new LinkedHashMap<>();
  private final Set<TaskRun> waiting = new LinkedHashSet<>();
  private Loop watchdog;
  private NodeTiming timing = NodeTiming.of(ClusterSpec.DEFAULT);

  /**
   * The time at which this node sent the latest message that a leader has acknowledged. A task with
   * a {@code StopAfter} policy is stopped when the policy's time limit has passed since then.
   */
  private MonotonicTime answered;

  /**
   * The latest time at which this node was in contact with a leader that was known to have the
   * support of a majority of the managers. If a task must never run at the same time as its
   * replacement, its lease is measured from this time.
   */
  private MonotonicTime confirmed;

  private boolean warned;

  Fencing(NodeId node, Loop loop) {
    this.node = node;
    this.loop = loop;
    this.watchdog = loop;
    this.answered = MonotonicTime.now(loop);
    this.confirmed = answered.minus(Duration.ofDays(365));
  }

  /**
   * Sets the loop that runs the lease timers, which stop a task when its lease expires. A separate
   * loop keeps these timers working while the agent's loop is blocked. This must be called before
   * the first task starts.
   */
  void watchOn(Loop newWatchdog) {
    watchdog = newWatchdog;
  }

  /** Returns the swarm's timing settings, as last received from the leader. */
  NodeTiming timing() {
    return timing;
  }

  /**
   * Renews the leases of all tasks, because the leader has acknowledged a registration or
   * heartbeat.
   *
   * @param sent the time at which this node sent the acknowledged message
   * @param unconfirmed how long ago a majority of the managers last confirmed the leader, or null
   *     if the leader did not report this. The leader may have been replaced during that time. The
   *     time is therefore deducted from the lease of any task that must never run at the same time
   *     as its replacement
   */
  void renew(NodeTiming told, MonotonicTime sent, @Nullable Duration unconfirmed) {
    timing = told;
    answered = answered.max(sent);
    confirmed = confirmed.max(unconfirmed == null ? sent : sent.minus(unconfirmed));
    warned = false;
    guards.values().forEach(Guard::renew);
  }

  /**
   * Tries again to start the tasks that {@link #admit} has made wait. These tasks may run only
   * while the node holds a valid lease from the leader, so that they never overlap with their
   * replacements.
   */
  void resume() {
    List<TaskRun> again = List.copyOf(waiting);
    waiting.clear();
    again.forEach(TaskRun::advance);
  }

  /**
   * Returns whether a prepared task may start now. Only fenced tasks can be delayed. They must
   * never run at the same time as their replacements, so they may start only while the node's lease
   * from the leader is valid.
   *
   * <p>A fenced task that may start gets its own lease. A fenced task that may not start waits for
   * {@link #resume}.
   *
   * @param current whether the leader has sent the node's task assignments over the current
   *     connection. If not, a fenced task waits, because an assignment from an earlier connection
   *     may be outdated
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

  /**
   * Gives an assigned task a lease if it needs one and has none yet. The lease limits how long the
   * task may run without contact with the leader.
   *
   * <p>Tasks with a {@code StopAfter} policy get their lease here. Fenced tasks, which must never
   * overlap with their replacement, normally get their lease in {@link #admit} before they start.
   * They get it here only if the agent found them already running.
   */
  void assigned(TaskRun run) {
    boolean minds =
        run.isFenced()
            ? run.status().state().isAfter(TaskState.READY)
            : FenceLabels.policy(run.assignment().service()) instanceof DisconnectPolicy.StopAfter;
    if (minds && run.isLive() && !guards.containsKey(run)) {
      guard(run);
    }
  }

  /**
   * Returns the cause for stopping a task whose lease has expired. The lease is the task's
   * time-limited permission to run without contact with a leader. Returns null if the task has no
   * lease, or if its lease is still valid.
   */
  @Nullable StopCause expiry(TaskRun run) {
    Guard guard = guards.get(run);
    return guard == null || guard.lease.isHeld() ? null : guard.cause;
  }

  /** Checks whether a fenced task would have to stop if no leader renewed its lease. */
  boolean holdsLeases() {
    return guards.values().stream().anyMatch(guard -> guard.run.isFenced() && guard.lease.isHeld());
  }

  /** Checks whether any task, fenced or not, must stop after some time without a leader. */
  boolean limitsAnyTask() {
    return !guards.isEmpty();
  }

  /** Discards the lease and timer of a task that has ended or was removed from the node. */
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
    DisconnectPolicy policy = FenceLabels.policy(run.assignment().service());
    return policy instanceof DisconnectPolicy.Fence fence
        ? timing.lease(fence.after())
        : timing.isolationLimit(
            ((DisconnectPolicy.StopAfter) Objects.requireNonNull(policy)).after());
  }

  private MonotonicTime deadline(TaskRun run) {
    if (run.isFenced() && run.assignment().task().state().isTerminal()) {
      // The leader has given the task up, so its successor may already run.
      return MonotonicTime.now(loop);
    }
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
          "node {} is stopping its fenced tasks because no leader has renewed its lease of {}",
          node,
          Durations.inSeconds(limit(guard.run)));
    }
    guard.run.stop(guard.cause);
  }

  /** The lease of one task, and the timer that stops the task when the lease expires. */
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
      lease.publish(cause.grace());
    }

    void renew() {
      cause = cause(run);
      if (lease.renew(deadline(run))) {
        watchdog.execute(this::check);
      }
      lease.publish(cause.grace());
    }

    /**
     * Stops the task's container if the task's lease has expired, and otherwise schedules the next
     * check. This runs on the watchdog loop. The method asks the lease itself instead of relying on
     * the timer, so that a renewal that races with the timer cannot hide an expiry.
     */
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
