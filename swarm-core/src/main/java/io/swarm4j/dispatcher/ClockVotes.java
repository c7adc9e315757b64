package io.swarm4j.dispatcher;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.store.Store;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.SwarmClock;
import java.time.Instant;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Passes the clock readings from the managers' heartbeats to the leader's {@link SwarmClock}, which
 * computes their median. Does nothing if {@code loop} is not a {@code SwarmClock}. That is the case
 * when all managers run in one JVM and therefore share one clock. This class is confined to the
 * manager's loop.
 */
record ClockVotes(Store store, Loop loop) {
  /**
   * Records the current time that a node has reported, if the node is a manager. Nodes that run
   * earlier Swarm4J versions report no time, and their clocks are assumed to agree with the
   * leader's clock.
   */
  void add(NodeId id, @Nullable Instant reading) {
    if (loop instanceof SwarmClock clock && isManager(store.view().node(id))) {
      Set<NodeId> managers =
          store.view().nodes().stream()
              .filter(ClockVotes::isManager)
              .map(Node::id)
              .collect(Collectors.toSet());
      clock.vote(id, reading == null ? SwarmClock.unwrap(loop).now() : reading, managers);
    }
  }

  private static boolean isManager(@Nullable Node node) {
    return node != null && node.role() == Node.NodeRole.MANAGER;
  }

  /** Discards all clock readings when this manager loses leadership. */
  void end() {
    if (loop instanceof SwarmClock clock) {
      clock.forgetVotes();
    }
  }
}
