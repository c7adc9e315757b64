package io.swarm4j.dispatcher.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Makes a new leader wait longer for a worker that is alive, but still belongs to another Raft
 * group. After a recovery, a worker waits 30 s for its former group before it registers. The leases
 * of fenced tasks are not affected. This class is confined to the manager's loop.
 */
final class GroupChanges {
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(40);

  /**
   * The time for which a call shows that the worker is alive. A waiting worker calls more often.
   */
  private static final Duration MEMORY = Duration.ofSeconds(15);

  private final Loop loop;
  private final Map<NodeId, MonotonicTime> calledAt = new HashMap<>();
  private final Map<NodeId, MonotonicTime> deadlines = new HashMap<>();

  GroupChanges(Loop loop) {
    this.loop = loop;
  }

  void called(NodeId worker) {
    calledAt.put(worker, MonotonicTime.now(loop));
  }

  /**
   * Checks whether the leader keeps waiting for a node that has not registered with it. If so, this
   * method schedules {@code giveUp}, which must ask again.
   */
  boolean defer(Control control, Node node, Consumer<Transaction> giveUp) {
    return node.status().state() == Node.NodeState.UNKNOWN && defer(control, node.id(), giveUp);
  }

  private boolean defer(Control control, NodeId node, Consumer<Transaction> giveUp) {
    MonotonicTime called = calledAt.get(node);
    if (called == null) {
      return false;
    }
    MonotonicTime now = MonotonicTime.now(loop);
    MonotonicTime deadline = deadlines.computeIfAbsent(node, _ -> now.plus(LONGEST_WAIT));
    Duration rest = Collections.min(List.of(now.until(deadline), now.until(called.plus(MEMORY))));
    if (rest.compareTo(Duration.ZERO) <= 0) {
      return false;
    }
    control.after(rest, giveUp);
    return true;
  }

  /** Calls {@code giveUp} now, or later if the leader keeps waiting for the node. */
  void whenOver(Control control, NodeId node, Transaction tx, Consumer<Transaction> giveUp) {
    if (!defer(control, node, later -> whenOver(control, node, later, giveUp))) {
      giveUp.accept(tx);
    }
  }

  void forget(NodeId worker) {
    calledAt.remove(worker);
    deadlines.remove(worker);
  }

  void end() {
    calledAt.clear();
    deadlines.clear();
  }
}
