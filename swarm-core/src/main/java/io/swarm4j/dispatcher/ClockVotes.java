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
 * Passes the clock readings that managers send with their heartbeats to the leader's {@link
 * SwarmClock}. Does nothing if the managers share one JVM, because they then have one clock and use
 * a plain loop. This class is confined to the manager's loop.
 */
record ClockVotes(Store store, Loop loop) {
  /**
   * Records the clock reading of a node if the node is a manager. Nodes of earlier versions send no
   * reading, and are assumed to agree with the leader's clock.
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
