package io.swarm4j.dispatcher;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.DisconnectPolicy.Fence;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.FailoverTiming;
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

/**
 * Keeps leases long after the heartbeat period or the failover time was shortened: a node that has
 * not heard of the change goes by the former setting. For use on the manager's loop only.
 *
 * <p>The next leader reads the remaining time as the distance from the cluster's last update to
 * {@link Cluster#longerBeatsUntil}. One clock has stamped both, at one moment.
 */
final class FormerTiming {
  /** Heartbeat periods after which a node acts on its silence, with their jitter, and one more. */
  private static final int BEATS = 3;

  private static final Instant SETTLED = Instant.EPOCH;

  private final Loop loop;
  private @Nullable MonotonicTime until;
  private Timer timer = Timer.NONE;
  private @Nullable Control control;

  FormerTiming(Loop loop) {
    this.loop = loop;
  }

  void begin(Control newControl, Transaction tx) {
    control = newControl;
    Cluster cluster = tx.cluster();
    Instant stored = cluster.longerBeatsUntil();
    if (stored != null && !stored.equals(SETTLED)) {
      Duration left = Duration.between(cluster.meta().updatedAt(), stored);
      lastFor(left.isNegative() ? Duration.ZERO : left);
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
      Instant stamp = tx.now().plus(now.until(until));
      if (!stamp.equals(tx.cluster().longerBeatsUntil())) {
        tx.put(tx.cluster().withLongerBeatsUntil(stamp));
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
    for (Task task : tx.tasks()) {
      last = task.holdsNode() ? extend(last, tx, task) : last;
    }
    timer.cancel();
    if (last.isAfter(now)) {
      timer = Objects.requireNonNull(control).after(now.until(last), this::settle);
    } else {
      until = null;
      tx.put(tx.cluster().withLongerBeatsUntil(SETTLED));
    }
  }

  void end() {
    until = null;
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
