package io.swarm4j.orchestrator;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.DisconnectPolicy.Fence;
import io.swarm4j.model.Node;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.FailoverTiming;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** By when a node that is out of reach must have ended its fenced tasks. */
final class Fences {
  /** Heartbeat periods after which a node acts on its silence, with their jitter, and one more. */
  private static final int BEATS = 3;

  private Fences() {}

  /** The time from which a task on a node that is down does not run any more. */
  static Instant end(Transaction tx, Task task, Fence fence, Node down) {
    Cluster cluster = tx.cluster();
    Duration grace = tx.stopGraceOf(task);
    FailoverTiming timing = FailoverTiming.of(cluster.spec());
    Instant end;
    if (timing == null) {
      end =
          down.status()
              .since()
              .plus(fence.after())
              .plus(cluster.spec().heartbeatPeriod())
              .plus(grace);
    } else {
      end = down.status().isLeaseExpired() ? tx.now() : tx.now().plus(timing.fence());
    }
    Instant longer = cluster.longerBeatsUntil();
    return longer != null && longer.plus(grace).isAfter(end) ? longer.plus(grace) : end;
  }

  /**
   * Takes note of a shorter heartbeat period or lease: a node that does not hear of it waits for
   * its next answer as long as before.
   */
  static void clusterChanged(Cluster before, Cluster after, Transaction tx) {
    Duration former = formerPatience(before.spec(), after.spec(), tx);
    if (former != null) {
      Cluster present = tx.cluster();
      Instant until = tx.now().plus(former);
      Instant known = present.longerBeatsUntil();
      if (known == null || known.isBefore(until)) {
        tx.put(present.withLongerBeatsUntil(until));
      }
    }
  }

  /** How long a node with the former settings may keep a task; null if the new ones cover that. */
  private static @Nullable Duration formerPatience(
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
    Duration longest = null;
    for (Task task : tx.tasks()) {
      if (!task.state().isTerminal() && tx.specOf(task).disconnect() instanceof Fence fence) {
        Duration own = fence.after().plus(beats);
        longest = longest == null || own.compareTo(longest) > 0 ? own : longest;
      }
    }
    return longest;
  }
}
