package io.swarm4j.dispatcher;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.internal.FailoverTiming;
import io.swarm4j.model.internal.NodeTiming;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Times for how long the leader has heard no heartbeat of each node, with or without a session, in
 * a swarm with a failover time. For use on the manager's loop only.
 */
final class SilenceTimers {
  private final Loop loop;
  private final Consumer<NodeId> expired;
  private final Map<NodeId, Timer> timers = new LinkedHashMap<>();

  /** Tells {@code expired} of each node that cannot run a fenced task any more. */
  SilenceTimers(Loop loop, Consumer<NodeId> expired) {
    this.loop = loop;
    this.expired = expired;
  }

  /** A node may have got a lease until now. */
  void renew(NodeId node, NodeTiming timing) {
    cancel(node);
    if (timing instanceof FailoverTiming failover) {
      expireAfter(node, failover.fence(), failover.heartbeat());
    }
  }

  void cancel(NodeId node) {
    Timer earlier = timers.remove(node);
    if (earlier != null) {
      earlier.cancel();
    }
  }

  private void expireAfter(NodeId node, Duration wait, Duration beat) {
    MonotonicTime late = MonotonicTime.now(loop).plus(wait).plus(beat);
    Runnable check =
        () -> {
          if (MonotonicTime.now(loop).isAfter(late)) {
            expireAfter(node, beat, beat); // this manager stood still: its queue comes first
          } else {
            timers.remove(node);
            expired.accept(node);
          }
        };
    timers.put(node, loop.schedule(wait, check));
  }

  /** Whether a node has been silent for less than a lease and its stop. */
  boolean isRunning(NodeId node) {
    return timers.containsKey(node);
  }

  /** This manager no longer leads. */
  void end() {
    timers.values().forEach(Timer::cancel);
    timers.clear();
  }
}
