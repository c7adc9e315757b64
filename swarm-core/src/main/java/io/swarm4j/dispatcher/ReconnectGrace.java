package io.swarm4j.dispatcher;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.internal.NodeTiming;
import io.swarm4j.orchestrator.Control;
import io.swarm4j.store.ReplicatedLog.Member;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Extends the leader's wait for nodes without a session while there are many of them: it accepts
 * connections no faster than it can do their handshakes, so the last node is late through no fault
 * of its own. That is no excuse for a manager whose copy of the log is silent too, because the log
 * has connections of its own. For use on the manager's loop only.
 */
final class ReconnectGrace {
  /** Heartbeat periods that the nodes of an earlier leader have to find the next. */
  static final int ELECTION_BEATS = 6;

  /** The fewest awaited nodes that make the leader wait longer. */
  private static final int MANY = 250;

  private static final Duration PER_NODE = Duration.ofMillis(20);

  private final Set<NodeId> awaited = new HashSet<>();
  private final Loop loop;
  private final Supplier<List<? extends Member>> managers;
  private int peak;
  private int fewest;
  private MonotonicTime until;

  /** Asks {@code managers} whose copies of the log answer. */
  ReconnectGrace(Loop loop, Supplier<List<? extends Member>> managers) {
    this.loop = loop;
    this.managers = managers;
    this.until = MonotonicTime.now(loop);
  }

  /** Takes note of a node that may have changed or been deleted. */
  void note(Transaction tx, NodeId id) {
    Node node = tx.node(id);
    NodeState state = node == null ? NodeState.DOWN : node.status().state();
    if (state == NodeState.READY || state == NodeState.DOWN) {
      if (awaited.remove(id) && awaited.size() < fewest && lasts()) {
        waitForTheRest(tx);
      }
    } else if (awaited.add(id) && awaited.size() >= MANY && (awaited.size() > peak || !lasts())) {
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
    until = MonotonicTime.now(loop).plus(shortest(tx)).plus(PER_NODE.multipliedBy(fewest));
  }

  private static Duration shortest(Transaction tx) {
    return NodeTiming.of(tx.cluster().spec()).minReconnectGrace();
  }

  /** Whether the leader is waiting for many nodes, or for the last of them. */
  private boolean lasts() {
    return until.isAfter(MonotonicTime.now(loop));
  }

  /** Whether a node gets more time than usual. */
  boolean covers(@Nullable Node node) {
    return lasts() && (node == null || !isSilentManager(node));
  }

  /** The members of a log go by their ids, and those of an embedded swarm by their names. */
  private boolean isSilentManager(Node node) {
    List<String> names = List.of(node.id().toString(), node.hostname());
    return node.manager() != null
        && managers.get().stream().anyMatch(each -> names.contains(each.id()) && !each.reachable());
  }

  /**
   * Calls {@code giveUp} after {@code usual}, or later while many nodes are awaited.
   *
   * @param node the one that is awaited; null for all
   */
  void await(Control control, @Nullable NodeId node, Duration usual, Consumer<Transaction> giveUp) {
    control.after(
        usual,
        tx -> {
          if (covers(node == null ? null : tx.node(node))) {
            // The end comes closer when nodes return.
            Duration rest = MonotonicTime.now(loop).until(until);
            await(control, node, rest.compareTo(shortest(tx)) < 0 ? rest : shortest(tx), giveUp);
          } else {
            giveUp.accept(tx);
          }
        });
  }

  /** This manager no longer leads. */
  void end() {
    awaited.clear();
    until = MonotonicTime.now(loop);
  }
}
