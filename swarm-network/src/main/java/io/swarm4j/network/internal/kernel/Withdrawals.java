package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.network.internal.endpoint.ServiceFrontend.Backend;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The ready tasks of other nodes that this node's balancers avoid.
 *
 * @param silent the tasks that do not answer this node's probes
 * @param crashed the nodes with a {@link CrashNotice}. Their containers resolve no names, and
 *     nobody checks their health
 */
record Withdrawals(Set<TaskId> silent, Set<NodeId> crashed) {
  static final Withdrawals NONE = new Withdrawals(Set.of(), Set.of());

  /** Checks whether a change begins or ends the wait for a crashed node. */
  static boolean concerns(Change change) {
    return change.latest() instanceof Node
        && CrashNotice.isAwaited((Node) change.before())
            != CrashNotice.isAwaited((Node) change.after());
  }

  Withdrawals withSilent(Set<TaskId> tasks) {
    return new Withdrawals(Set.copyOf(tasks), crashed);
  }

  /** Returns a copy with the crashed nodes of a state, except for this node. */
  Withdrawals withCrashedOf(State state, NodeId self) {
    return new Withdrawals(
        silent,
        state.nodes().stream()
            .filter(CrashNotice::isAwaited)
            .map(Node::id)
            .filter(id -> !id.equals(self))
            .collect(Collectors.toSet()));
  }

  /** Returns the backends that get connections. The last backends are never withdrawn. */
  List<Backend> remaining(List<Backend> backends) {
    if (equals(NONE)) {
      return backends;
    }
    List<Backend> answering = without(backends, backend -> silent.contains(backend.task()));
    return without(answering, backend -> crashed.contains(backend.node()));
  }

  private static List<Backend> without(List<Backend> backends, Predicate<Backend> avoided) {
    List<Backend> rest = backends.stream().filter(avoided.negate()).toList();
    return rest.isEmpty() ? backends : rest;
  }
}
