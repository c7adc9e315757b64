package io.swarm4j.dispatcher;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.internal.FailoverTiming;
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

  /** The fewest awaited nodes that make the leader wait longer. */
  private static final int MANY = 250;

  /** Longer than an agent backs off from a busy leader, whatever the heartbeat period. */
  private static final Duration SHORTEST = Duration.ofSeconds(30);

  private static final Duration PER_NODE = Duration.ofMillis(20);

  private final Set<NodeId> awaited = new HashSet<>();
  private int peak;
  private int fewest;
  private Instant until = Instant.MIN;

  /** Takes note of a node that may have changed or been deleted. */
  void note(Transaction tx, NodeId id) {
    Node node = tx.node(id);
    NodeState state = node == null ? NodeState.DOWN : node.status().state();
    if (state == NodeState.READY || state == NodeState.DOWN) {
      if (awaited.remove(id) && awaited.size() < fewest && lasts(tx)) {
        waitForTheRest(tx);
      }
    } else if (awaited.add(id)
        && awaited.size() >= MANY
        && (awaited.size() > peak || tx.now().isAfter(until))) {
      peak = awaited.size();
      waitForTheRest(tx);
    }
  }

  /**
   * Only at a new peak or a new low: the wait continues while nodes return, however slowly, but one
   * that comes and goes must not keep the dead ones from being down.
   */
  private void waitForTheRest(Transaction tx) {
    fewest = awaited.size();
    until = tx.now().plus(shortest(tx)).plus(PER_NODE.multipliedBy(fewest));
  }

  /** Agents with leases hardly back off. */
  private static Duration shortest(Transaction tx) {
    FailoverTiming timing = FailoverTiming.of(tx.cluster().spec());
    return timing == null ? SHORTEST : timing.fence();
  }

  /** Whether the leader is waiting for many nodes, or for the last of them. */
  boolean lasts(Transaction tx) {
    return until.isAfter(tx.now());
  }

  /** Calls {@code giveUp} after {@code usual}, or later while many nodes are awaited. */
  void await(Control control, Duration usual, Consumer<Transaction> giveUp) {
    control.after(
        usual,
        tx -> {
          if (lasts(tx)) { // the end comes closer when nodes return
            Duration rest = Duration.between(tx.now(), until);
            await(control, rest.compareTo(shortest(tx)) < 0 ? rest : shortest(tx), giveUp);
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
