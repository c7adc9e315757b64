package io.swarm4j.dispatcher.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.DisconnectPolicy.Fence;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.FailoverTiming;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.FormerLeases;
import io.swarm4j.model.internal.NodeTiming;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.volume.internal.TaskGrants;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the leader wait for leases that nodes may still hold, but that the current state does not
 * show. A lease is a node's time-limited permission to run a fenced task. A fenced task must never
 * run at the same time as its replacement. There are two cases:
 *
 * <ul>
 *   <li>After the heartbeat period or the failover time has been shortened, a node that has not
 *       received the change still uses the old setting. The leader therefore assumes the old,
 *       longer lease duration for a while.
 *   <li>After the swarm's state has been recovered, a node may run a fenced task that is missing
 *       from the recovered state. No fenced task starts until the lease of such a task must have
 *       expired.
 * </ul>
 *
 * <p>In both cases failover is slower for a while, so that a slot never has two running tasks. The
 * remaining wait is stored as {@link FormerLeases}, which lets the next leader continue waiting.
 * This class is confined to the manager's event loop.
 */
final class FormerTiming {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

  /**
   * The number of heartbeat periods for which a node may keep using the old timeouts after the
   * swarm's settings have changed. It covers the time that a node needs to notice that the leader
   * no longer responds, including jitter, plus one extra period.
   */
  private static final int BEATS = 3;

  private final Loop loop;
  private @Nullable MonotonicTime until;
  private boolean recovered;
  private Timer timer = Timer.NONE;
  private @Nullable Control control;

  FormerTiming(Loop loop) {
    this.loop = loop;
  }

  void begin(Control newControl, Transaction tx) {
    control = newControl;
    Instant stored = tx.cluster().longerBeatsUntil();
    if (stored != null && !stored.equals(Instant.EPOCH)) {
      FormerLeases former = FormerLeases.of(tx.cluster());
      if (former.recovered()) {
        recovered = true;
        LOG.info(
            "the state of the swarm was recovered; no fenced task starts for {} s, until the leases"
                + " of all tasks that the recovered state may lack have expired",
            former.remaining().plus(longestLostLease(tx)).toSeconds());
      }
      lastFor(former.remaining());
    }
  }

  /**
   * Returns the time by which a task must have stopped because its lease has expired. This is
   * normally {@code end}. It is later if the swarm's settings have shortened leases recently,
   * because the task's node may not have received that change and may still use the longer lease.
   */
  MonotonicTime extend(MonotonicTime end, Duration stopGrace) {
    return until == null ? end : end.max(until.plus(stopGrace));
  }

  void clusterChanged(Cluster before, Cluster after, Transaction tx) {
    if (!Objects.equals(before.longerBeatsUntil(), after.longerBeatsUntil())
        && before.spec().equals(after.spec())) {
      // Returns early, because the spec is unchanged and only longerBeatsUntil differs. This method
      // writes that timestamp itself, and must not react to its own write.
      return;
    }
    Duration former = formerLease(before.spec(), after.spec(), tx);
    if (former != null) {
      lastFor(former);
    }
    MonotonicTime now = MonotonicTime.now(loop);
    if (until != null && until.isAfter(now)) {
      Cluster stamped =
          new FormerLeases(now.until(until), recovered).storeIn(tx.cluster(), tx.now());
      if (!stamped.equals(tx.cluster())) {
        tx.put(stamped);
      }
    }
  }

  private void lastFor(Duration time) {
    MonotonicTime now = MonotonicTime.now(loop);
    until = until == null ? now.plus(time) : until.max(now.plus(time));
    timer.cancel();
    timer = Objects.requireNonNull(control).after(now.until(until), this::clearIfElapsed);
  }

  /**
   * Checks whether any task may still hold a longer lease that was granted under earlier settings.
   * If so, schedules another check. Otherwise clears the stored {@link FormerLeases}, so that later
   * leaders do not wait for such leases again.
   */
  private void clearIfElapsed(Transaction tx) {
    MonotonicTime now = MonotonicTime.now(loop);
    MonotonicTime last = until == null ? now : until;
    if (recovered) {
      last = last.plus(longestLostLease(tx));
    }
    for (Task task : tx.tasks()) {
      if (task.holdsNode() && tx.specOf(task).isFenced()) {
        last = extend(last, TaskGrants.longestStopGrace(tx, task));
      }
    }
    timer.cancel();
    if (last.isAfter(now)) {
      timer = Objects.requireNonNull(control).after(now.until(last), this::clearIfElapsed);
    } else {
      until = null;
      recovered = false;
      tx.put(FormerLeases.NONE.storeIn(tx.cluster(), tx.now()));
    }
  }

  /**
   * Returns how long a fenced task may keep running if the state was recovered and no longer
   * contains the task. A fenced task runs only under a lease, which is a time-limited permission
   * from the leader.
   *
   * <p>In the worst case, the task's node renews the lease at the last moment, is then ordered to
   * stop the task, and uses the whole grace period. The result is positive even if no known service
   * is fenced, because the recovery may have lost a whole service.
   */
  private static Duration longestLostLease(State state) {
    NodeTiming timing = NodeTiming.of(state.cluster().spec());
    Duration longest = timing.fence(Duration.ZERO, Duration.ZERO);
    for (Service service : state.services()) {
      if (FenceLabels.policy(service.spec()) instanceof Fence fence) {
        Duration grace = service.spec().task().container().effectiveStopGrace();
        Duration own = timing.fence(fence.after(), grace).plus(grace);
        longest = own.compareTo(longest) > 0 ? own : longest;
      }
    }
    return longest;
  }

  void end() {
    until = null;
    recovered = false;
    timer.cancel();
  }

  /**
   * Returns how long the leader must still honor task leases of the old length after the swarm's
   * timeouts have changed. A node that has not received the change keeps running its tasks for as
   * long as the old timeouts allow. Returns null if the new timeouts already make the leader wait
   * long enough.
   */
  private static @Nullable Duration formerLease(
      ClusterSpec before, ClusterSpec after, Transaction tx) {
    Duration was = before.failover();
    Duration is = after.failover();
    if (was != null) {
      return is != null && is.compareTo(was) >= 0 ? null : new FailoverTiming(was).fence();
    }
    Duration beats = before.heartbeatPeriod().multipliedBy(BEATS);
    if (is == null) {
      return after.heartbeatPeriod().compareTo(before.heartbeatPeriod()) < 0 ? beats : null;
    }
    // A failover time has been set for the first time. Finds the longest lease that an existing
    // fenced task may have under the old timeouts. Tasks that are created later do not matter,
    // because they are sent to new sessions, which know the new timeouts (see
    // NodeLiveness.committed).
    Duration longest = null;
    for (Task task : tx.tasks()) {
      if (!task.state().isTerminal()
          && FenceLabels.policy(tx.specOf(task)) instanceof Fence fence) {
        Duration own = fence.after().plus(beats);
        longest = longest == null || own.compareTo(longest) > 0 ? own : longest;
      }
    }
    return longest;
  }
}
