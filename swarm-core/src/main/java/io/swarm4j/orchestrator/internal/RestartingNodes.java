package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which work waits for the nodes that are {@linkplain RestartNotice#isAway away} for a
 * restart in place. Such a node cannot stop its tasks, and its load balancer keeps sending
 * connections to the tasks that it knew when its process ended.
 *
 * <p>This class indexes those nodes, so that a question costs nothing while no node is away. It
 * runs on the leader's loop as part of {@link RestartSupervisor}.
 */
final class RestartingNodes {
  private final Set<NodeId> away = new LinkedHashSet<>();
  private final Map<NodeId, Long> lastChange = new HashMap<>();

  void begin(State state) {
    away.clear();
    lastChange.clear();
    state.nodes().stream().filter(RestartNotice::isAway).forEach(node -> away.add(node.id()));
  }

  /** Checks whether a change begins or ends the absence of a node. */
  static boolean beginsOrEndsAbsence(Change change) {
    return change.latest() instanceof Node
        && RestartNotice.isAway((Node) change.before())
            != RestartNotice.isAway((Node) change.after());
  }

  /** Updates the index, and returns whether the absence of any node has begun or ended. */
  boolean follow(List<Change> changes, State state) {
    boolean any = false;
    for (Change change : changes) {
      if (change.latest() instanceof Node node && beginsOrEndsAbsence(change)) {
        any = true;
        lastChange.put(node.id(), state.revision());
        if (RestartNotice.isAway(state.node(node.id()))) {
          away.add(node.id());
        } else {
          away.remove(node.id());
        }
      }
    }
    return any;
  }

  /** Checks whether a node has been away at any time after the given revision. */
  boolean wasAwayAfter(Node node, long revision) {
    return RestartNotice.isAway(node)
        || away.contains(node.id())
        || lastChange.getOrDefault(node.id(), 0L) > revision;
  }

  /**
   * Returns a node for which the roll-out of a service must wait before it stops a running task, or
   * null if there is none. That node has a task of the service, or may send connections to the
   * service from a published port or from a task on a shared network.
   */
  @Nullable Node awaitedBy(State state, ServiceId id) {
    Service service = away.isEmpty() ? null : state.service(id);
    if (service == null) {
      return null;
    }
    boolean isPublished =
        service.endpoint().ports().stream()
            .anyMatch(port -> port.publishMode() == PublishMode.INGRESS);
    return away.stream()
        .filter(node ->
            isPublished
                || state.tasksOn(node).stream().anyMatch(task -> isOfOrReaches(task, service)))
        .flatMap(node -> Stream.ofNullable(state.node(node)))
        .findFirst()
        .orElse(null);
  }

  private static boolean isOfOrReaches(Task task, Service service) {
    return task.holdsNode()
        && (task.serviceId().equals(service.id())
            || service.endpoint().virtualIps().stream()
                .anyMatch(address ->
                    task.attachments().stream()
                        .anyMatch(own -> own.network().equals(address.network()))));
  }

  /**
   * Checks whether the {@code earlier} tasks must keep running although their successor is ready. A
   * move waits only if its successor could not start, so that other nodes can still be drained.
   */
  boolean delays(Transaction tx, Takeover takeover, List<Task> earlier) {
    return takeover.isMove()
        ? !takeover.startsFirst() && away.contains(takeover.from())
        : earlier.stream()
            .anyMatch(task ->
                task.state() == TaskState.RUNNING && awaitedBy(tx, task.serviceId()) != null);
  }
}
