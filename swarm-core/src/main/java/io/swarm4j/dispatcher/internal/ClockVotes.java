package io.swarm4j.dispatcher.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.time.internal.SwarmClock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Passes the clock readings from the managers' heartbeats to the leader's {@link SwarmClock}, which
 * computes their median. Does nothing if {@code loop} is not a {@code SwarmClock}. That is the case
 * when all managers run in one JVM and therefore share one clock. This class is confined to the
 * manager's loop.
 *
 * <p>With a short failover time, each manager sends several heartbeats per second. While the swarm
 * is idle, a reading that only confirms the previous one is passed on every five seconds, which is
 * the rate of the default heartbeat.
 */
final class ClockVotes {
  private static final Duration REPEAT_AFTER = Duration.ofSeconds(5);

  /** The largest deviation from the previous reading that is attributed to a delay in transit. */
  private static final Duration JITTER = Duration.ofMillis(100);

  private final Store store;
  private final Loop loop;
  private final Map<NodeId, Vote> latest = new HashMap<>();

  private record Vote(long revision, MonotonicTime at, Instant reading) {
    boolean repeats(Vote earlier) {
      Duration elapsed = earlier.at.until(at);
      Duration deviation = Duration.between(earlier.reading.plus(elapsed), reading).abs();
      return revision == earlier.revision
          && elapsed.compareTo(REPEAT_AFTER) < 0
          && deviation.compareTo(JITTER) <= 0;
    }
  }

  ClockVotes(Store store, Loop loop) {
    this.store = store;
    this.loop = loop;
  }

  /**
   * Records the current time that a node has reported, if the node is a manager. Nodes that run
   * earlier Swarm4J versions report no time, and their clocks are assumed to agree with the
   * leader's clock.
   */
  void add(NodeId id, @Nullable Instant reading) {
    if (loop instanceof SwarmClock clock && isManager(store.view().node(id))) {
      Instant time = reading == null ? SwarmClock.unwrap(loop).now() : reading;
      Vote vote = new Vote(store.view().revision(), MonotonicTime.now(loop), time);
      Vote earlier = latest.get(id);
      if (earlier != null && vote.repeats(earlier)) {
        return;
      }
      Set<NodeId> managers =
          store.view().nodes().stream()
              .filter(ClockVotes::isManager)
              .map(Node::id)
              .collect(Collectors.toSet());
      latest.put(id, vote);
      latest.keySet().retainAll(managers);
      clock.vote(id, time, managers);
    }
  }

  private static boolean isManager(@Nullable Node node) {
    return node != null && node.role() == Node.NodeRole.MANAGER;
  }

  /** Discards all clock readings when this manager loses leadership. */
  void end() {
    latest.clear();
    if (loop instanceof SwarmClock clock) {
      clock.forgetVotes();
    }
  }
}
