package io.swarm4j.dispatcher.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.internal.NodeTiming;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.ReplicatedLog.Member;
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
 * Gives nodes extra time to reconnect to the leader while many nodes are disconnected. The leader
 * can perform only a limited number of handshakes per second, so in a large swarm even healthy
 * nodes reconnect late.
 *
 * <p>A manager gets no extra time if log replication cannot reach it either. Replication uses
 * separate connections, so waiting handshakes do not explain that failure. This class is confined
 * to the manager's loop.
 */
final class ReconnectGrace {
  /** The number of heartbeat periods in which nodes must find and register with a new leader. */
  static final int ELECTION_BEATS = 6;

  /** The leader extends the reconnect timeout when at least this many nodes have no session. */
  private static final int MIN_AWAITED_NODES = 250;

  private static final Duration PER_NODE = Duration.ofMillis(20);

  private final Set<NodeId> awaited = new HashSet<>();
  private final Loop loop;
  private final Supplier<List<? extends Member>> managers;
  private final Supplier<Duration> heartbeat;
  private int peak;
  private int fewest;
  private MonotonicTime until;

  /**
   * Creates the tracker.
   *
   * @param managers returns the members of the replicated log, and whether each member is reachable
   */
  ReconnectGrace(
      Loop loop, Supplier<List<? extends Member>> managers, Supplier<Duration> heartbeat) {
    this.heartbeat = heartbeat;
    this.loop = loop;
    this.managers = managers;
    this.until = MonotonicTime.now(loop);
  }

  /**
   * Adds a node to the nodes whose reconnection the leader awaits, or removes it, according to the
   * node's current state. Then adjusts the deadline for reconnecting.
   */
  void note(Transaction tx, NodeId id) {
    Node node = tx.node(id);
    NodeState state = node == null ? NodeState.DOWN : node.status().state();
    if (state == NodeState.READY || state == NodeState.DOWN) {
      if (awaited.remove(id) && awaited.size() < fewest && isExtended()) {
        waitForTheRest(tx);
      }
    } else if (awaited.add(id)
        && awaited.size() >= MIN_AWAITED_NODES
        && (awaited.size() > peak || !isExtended())) {
      peak = awaited.size();
      waitForTheRest(tx);
    }
  }

  /**
   * Sets a new deadline by which the disconnected nodes must reconnect. The more nodes are still
   * missing, the later the deadline is.
   *
   * <p>While a deadline is pending, this method is called only when the number of missing nodes
   * reaches a new high or a new low. The leader therefore keeps waiting as long as nodes reconnect,
   * however slowly. A flapping node sets no new high or low, so it cannot keep dead nodes from
   * being marked as down.
   */
  private void waitForTheRest(Transaction tx) {
    fewest = awaited.size();
    until = MonotonicTime.now(loop).plus(shortest(tx)).plus(PER_NODE.multipliedBy(fewest));
  }

  private static Duration shortest(Transaction tx) {
    return NodeTiming.of(tx.cluster().spec()).minReconnectGrace();
  }

  /** Checks whether the extra time that the leader gives nodes to reconnect has not elapsed yet. */
  private boolean isExtended() {
    return until.isAfter(MonotonicTime.now(loop));
  }

  /**
   * Checks whether the leader is currently giving a node extra time to reconnect, because many
   * nodes are reconnecting at once. If {@code node} is null, checks only whether such an extension
   * is in effect at all.
   */
  boolean covers(@Nullable Node node) {
    return isExtended() && (node == null || !isSilentManager(node));
  }

  /**
   * Checks whether a node is a manager that is unreachable for log replication. Log members are
   * identified by node id, or by host name in an embedded swarm.
   */
  private boolean isSilentManager(Node node) {
    List<String> names = List.of(node.id().toString(), node.hostname());
    return node.manager() != null
        && managers.get().stream().anyMatch(each -> names.contains(each.id()) && !each.reachable());
  }

  /**
   * Calls {@code giveUp} when the time for a node to reconnect has run out. That normally happens
   * after {@code usual}. The call is postponed while the leader extends the timeout because many
   * nodes are reconnecting at once.
   *
   * @param node the awaited node, or null if the timeout applies to all nodes
   */
  void await(Control control, @Nullable NodeId node, Duration usual, Consumer<Transaction> giveUp) {
    Consumer<Transaction> decide =
        tx -> {
          if (covers(node == null ? null : tx.node(node))) {
            // The extra time has not elapsed, so wait again. Do not wait for all of it at once,
            // because the extra time shrinks as other nodes reconnect.
            Duration rest = MonotonicTime.now(loop).until(until);
            await(control, node, rest.compareTo(shortest(tx)) < 0 ? rest : shortest(tx), giveUp);
          } else {
            giveUp.accept(tx);
          }
        };
    NodeTimeout.after(loop, usual, heartbeat.get(), () -> control.after(Duration.ZERO, decide));
  }

  /**
   * Cancels the extension of the reconnection timeout and forgets the awaited nodes. This is called
   * when this manager loses leadership.
   */
  void end() {
    awaited.clear();
    until = MonotonicTime.now(loop);
  }
}
