package io.swarm4j.dispatcher;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.DisconnectPolicy.Fence;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.FailoverTiming;
import io.swarm4j.model.internal.FormerLeases;
import io.swarm4j.model.internal.NodeTiming;
import io.swarm4j.orchestrator.Control;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits out the leases that the current state does not account for. For use on the manager's loop
 * only.
 *
 * <p>After the heartbeat period or the failover time was shortened, a node that has not heard of
 * the change goes by the former setting, so leases stay long. After a recovery, a node may hold a
 * task that was lost with the last changes, so no fenced task starts until that must have ended.
 * {@link FormerLeases} hands both on to the next leader.
 */
final class FormerTiming {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

  /** Heartbeat periods after which a node acts on its silence, with their jitter, and one more. */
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
            "the state was recovered: no fenced task starts for {} s, until lost leases have expired",
            former.remaining().plus(longestLostLease(tx)).toSeconds());
      }
      lastFor(former.remaining());
    }
  }

  /** The end of a task's fence, or the later one that a former setting may give it. */
  MonotonicTime extend(MonotonicTime end, State state, Task task) {
    return until != null && state.specOf(task).isFenced()
        ? end.max(until.plus(state.stopGraceOf(task)))
        : end;
  }

  void clusterChanged(Cluster before, Cluster after, Transaction tx) {
    if (!Objects.equals(before.longerBeatsUntil(), after.longerBeatsUntil())
        && before.spec().equals(after.spec())) {
      return; // its own write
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
    timer = Objects.requireNonNull(control).after(now.until(until), this::settle);
  }

  /** Spares later leaders the wait, once it extends the fence of no task. */
  private void settle(Transaction tx) {
    MonotonicTime now = MonotonicTime.now(loop);
    MonotonicTime last = until == null ? now : until;
    if (recovered) {
      last = last.plus(longestLostLease(tx));
    }
    for (Task task : tx.tasks()) {
      last = task.holdsNode() ? extend(last, tx, task) : last;
    }
    timer.cancel();
    if (last.isAfter(now)) {
      timer = Objects.requireNonNull(control).after(now.until(last), this::settle);
    } else {
      until = null;
      recovered = false;
      tx.put(FormerLeases.NONE.storeIn(tx.cluster(), tx.now()));
    }
  }

  /**
   * When a lost task has ended at the latest: its node loses the lease, or renews it at the last
   * moment and is told to stop the task, with its whole grace period. Without any fenced service,
   * one may have been lost, too.
   */
  private static Duration longestLostLease(State state) {
    NodeTiming timing = NodeTiming.of(state.cluster().spec());
    Duration longest = timing.fence(Duration.ZERO, Duration.ZERO);
    for (Service service : state.services()) {
      if (service.spec().disconnect() instanceof Fence fence) {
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

  /** How long a node with the former settings may keep a task; null if the new ones cover that. */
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
    Duration longest = null; // later tasks go to new sessions only: NodeLiveness.committed
    for (Task task : tx.tasks()) {
      if (!task.state().isTerminal() && tx.specOf(task).disconnect() instanceof Fence fence) {
        Duration own = fence.after().plus(beats);
        longest = longest == null || own.compareTo(longest) > 0 ? own : longest;
      }
    }
    return longest;
  }
}
