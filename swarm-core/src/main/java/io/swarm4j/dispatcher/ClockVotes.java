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
 * Passes what managers say of their clocks to the leader's {@link SwarmClock}. Managers in one JVM
 * have one clock, and a plain loop. For use on the manager's loop only.
 */
record ClockVotes(Store store, Loop loop) {
  /** A node has told its time; one of an earlier version has not, and agrees with the leader. */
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

  /** This manager no longer leads. */
  void end() {
    if (loop instanceof SwarmClock clock) {
      clock.forgetVotes();
    }
  }
}
