package io.swarm4j.dispatcher.internal;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.internal.FailoverTiming;
import io.swarm4j.model.internal.NodeTiming;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Detects nodes whose lease has expired because they have sent no heartbeat. A lease is a node's
 * time-limited permission to run tasks, and each heartbeat renews it.
 *
 * <p>Each node has a timer that restarts with every heartbeat, and keeps running when the node's
 * session closes. The timers are used only in a swarm with a configured failover time. This class
 * is confined to the manager's loop.
 */
final class SilenceTimers {
  private final Loop loop;
  private final Consumer<NodeId> expired;
  private final Map<NodeId, Timer> timers = new LinkedHashMap<>();

  /**
   * Creates the timers.
   *
   * @param expired called for each node that has been silent for so long that its lease has
   *     expired. By then, the node must have stopped all tasks that need the lease
   */
  SilenceTimers(Loop loop, Consumer<NodeId> expired) {
    this.loop = loop;
    this.expired = expired;
  }

  /**
   * Restarts the timer that detects the expiry of a node's lease. A lease is a time-limited
   * permission to run tasks, and the node may have been granted a new one just now. If the swarm
   * has no failover time configured, this method only cancels the timer.
   */
  void renew(NodeId node, NodeTiming timing) {
    cancel(node);
    if (timing instanceof FailoverTiming failover) {
      timers.put(
          node,
          NodeTimeout.after(loop, failover.fence(), failover.heartbeat(), () -> expire(node)));
    }
  }

  void cancel(NodeId node) {
    Timer earlier = timers.remove(node);
    if (earlier != null) {
      earlier.cancel();
    }
  }

  private void expire(NodeId node) {
    timers.remove(node);
    expired.accept(node);
  }

  /**
   * Returns whether the heartbeat timeout of a node has not expired yet. Until it expires, the node
   * may still have a valid lease, and may still be running the tasks that require the lease.
   */
  boolean isRunning(NodeId node) {
    return timers.containsKey(node);
  }

  /** Cancels all timers when this manager loses leadership. */
  void end() {
    timers.values().forEach(Timer::cancel);
    timers.clear();
  }
}
