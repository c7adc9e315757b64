package io.swarm4j.dispatcher;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.orchestrator.Control;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Extends the leader's wait for nodes without a session while there are many of them: it accepts
 * connections no faster than it can do their handshakes, so the last node is late through no fault
 * of its own. For use on the manager's loop only.
 */
final class Patience {
  /** Heartbeat periods that the nodes of an earlier leader have to find the next. */
  static final int ELECTION_BEATS = 6;

  /** Awaited nodes for which the leader waits one more heartbeat period. */
  private static final int NODES_PER_BEAT = 250;

  private final Set<NodeId> awaited = new HashSet<>();
  private int peak;
  private Instant until = Instant.MIN;

  /** Takes note of a node that may have changed or been deleted. */
  void note(Transaction tx, NodeId id) {
    Node node = tx.node(id);
    NodeState state = node == null ? NodeState.DOWN : node.status().state();
    if (state == NodeState.READY || state == NodeState.DOWN) {
      awaited.remove(id);
    } else if (awaited.add(id) && awaited.size() >= NODES_PER_BEAT) {
      extend(tx);
    }
  }

  /**
   * Only for a new peak: one node that comes and goes must not keep the dead ones from being down.
   */
  private void extend(Transaction tx) {
    if (awaited.size() > peak || tx.now().isAfter(until)) {
      peak = awaited.size();
      int beats = ELECTION_BEATS + peak / NODES_PER_BEAT;
      until = tx.now().plus(tx.cluster().spec().heartbeatPeriod().multipliedBy(beats));
    }
  }

  /** Calls {@code giveUp} after {@code usual}, or later while many nodes are awaited. */
  void await(Control control, Duration usual, Consumer<Transaction> giveUp) {
    control.after(
        usual,
        tx -> {
          if (until.isAfter(tx.now())) {
            await(control, Duration.between(tx.now(), until), giveUp);
          } else {
            giveUp.accept(tx);
          }
        });
  }

  /** This manager no longer leads. */
  void end() {
    awaited.clear();
    until = Instant.MIN;
  }
}
