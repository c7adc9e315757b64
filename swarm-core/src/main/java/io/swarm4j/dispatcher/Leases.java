package io.swarm4j.dispatcher;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.internal.FailoverTiming;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leader's account of the leases that nodes may hold, in a swarm with a failover time. For use
 * on the manager's loop only.
 *
 * <p>A node counts its lease from the moment at which it sent a heartbeat, and the leader from the
 * later moment at which it heard it. A leader deducts the time since a majority last confirmed it,
 * so no lease of a former leader begins after the election of the next, which counts all leases
 * from its own beginning. Both sides count with timers: their clocks need not agree.
 *
 * <p>A closed connection never ends a lease. A proxy, a firewall or a failed handshake closes it
 * just as the end of the process does, and even a port that refuses connections may be a firewall's
 * answer. The node behind it would keep working until its lease expires.
 */
final class Leases {
  private final Loop loop;
  private final Consumer<NodeId> expired;
  private final Map<NodeId, Timer> timers = new LinkedHashMap<>();

  /** Tells {@code expired} of each node that cannot run a fenced task any more. */
  Leases(Loop loop, Consumer<NodeId> expired) {
    this.loop = loop;
    this.expired = expired;
  }

  /**
   * A node may have got a lease until now.
   *
   * @param timing null if the swarm has no leases, or the node is gone
   */
  void renew(NodeId node, @Nullable FailoverTiming timing) {
    Timer earlier = timers.remove(node);
    if (earlier != null) {
      earlier.cancel();
    }
    if (timing != null) {
      expireAfter(node, timing.fence(), timing.heartbeat());
    }
  }

  private void expireAfter(NodeId node, Duration wait, Duration beat) {
    Instant late = loop.now().plus(wait).plus(beat);
    Runnable look =
        () -> {
          if (loop.now().isAfter(late)) {
            expireAfter(node, beat, beat); // this manager stood still: its queue comes first
          } else {
            timers.remove(node);
            expired.accept(node);
          }
        };
    timers.put(node, loop.schedule(wait, look));
  }

  /** Whether a node may hold a lease. */
  boolean isHeldBy(NodeId node) {
    return timers.containsKey(node);
  }

  /** This manager no longer leads. */
  void end() {
    timers.values().forEach(Timer::cancel);
    timers.clear();
  }
}
