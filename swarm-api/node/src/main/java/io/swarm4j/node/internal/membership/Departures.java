package io.swarm4j.node.internal.membership;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.node.internal.rpc.NodeProtocol.DrainRequest;
import io.swarm4j.node.internal.rpc.NodeProtocol.Drained;
import io.swarm4j.node.internal.rpc.NodeProtocol.LeaveRequest;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.volume.internal.Home;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * The transactions that the leader runs when a node leaves the swarm, or drains itself before a
 * shutdown.
 */
public final class Departures {
  /**
   * The node label that marks a node which has drained itself before a shutdown, so that the drain
   * can be undone when the node restarts. The node cannot keep track of this itself, because it may
   * never receive the response to its drain request.
   */
  static final String STOPPED = "swarm4j.drained-until-restart";

  private Departures() {}

  /**
   * Marks a node that is leaving the swarm as down, so that its tasks are replaced at once instead
   * of after a heartbeat timeout. If the node is a manager, it is also demoted to a worker. A node
   * that has never connected to the leader is deleted instead.
   */
  public static long markDown(Transaction tx, NodeId id, LeaveRequest request) {
    Node node = tx.node(id);
    if (node != null && isUnseen(node)) {
      tx.delete(id);
    } else if (node != null) {
      tx.put(
          node.withStatus(node.status().to(NodeState.DOWN, request.reason(), tx.now()))
              .withSpec(node.spec().withRole(NodeRole.WORKER))
              .withRole(NodeRole.WORKER)
              .withManager(null));
    }
    return tx.revision();
  }

  /**
   * Handles a node's request to begin or end its own drain. A node begins the drain before it shuts
   * down, and ends the drain after its restart to become active again.
   *
   * <p>If an operator has paused or drained the node, its availability is not changed. The node is
   * also not drained if no other node can take tasks.
   */
  public static Drained drain(
      Transaction tx, NodeId id, DrainRequest request, BiPredicate<ServiceSpec, Node> eligibility) {
    Node node = tx.node(id);
    if (node == null) {
      return new Drained(false, false, List.of());
    }
    NodeSpec spec = request.begin() ? drained(tx, node) : afterRestart(node.spec());
    if (!spec.equals(node.spec())) {
      tx.put(node.withSpec(spec));
    }
    return new Drained(
        spec.availability() == Availability.DRAIN,
        isDrainedForItsStop(spec),
        tx.tasksOn(id).stream()
            .filter(task -> cannotMove(tx, task, eligibility))
            .map(Task::id)
            .toList());
  }

  /**
   * Returns whether a task cannot move to another node, because of its local data, its placement
   * constraints or a custom filter. Nodes that are down or full count as possible targets, because
   * they may become available during the drain.
   */
  private static boolean cannotMove(
      State state, Task task, BiPredicate<ServiceSpec, Node> eligibility) {
    Service service = state.service(task.serviceId());
    if (service == null || !task.isDesiredAlive()) {
      return false;
    }
    ServiceSpec spec = service.spec();
    return Home.of(state, service, spec, task.slot()).onlyNode() != null
        || state.nodes().stream()
            .filter(other -> !other.id().equals(task.nodeId()))
            .noneMatch(other -> eligibility.test(spec, other));
  }

  private static NodeSpec drained(Transaction tx, Node node) {
    NodeSpec spec = node.spec();
    if (spec.availability() != Availability.ACTIVE
        || tx.nodes().stream().filter(Node::isSchedulable).allMatch(node::equals)) {
      return spec;
    }
    Map<String, String> labels = new HashMap<>(spec.labels());
    labels.put(STOPPED, "true");
    return spec.withAvailability(Availability.DRAIN).withLabels(labels);
  }

  /**
   * Returns the spec that a node gets when it restarts after a shutdown. If the node had set its
   * own availability to {@code DRAIN} for the shutdown, the availability becomes {@code ACTIVE}
   * again.
   */
  static NodeSpec afterRestart(NodeSpec spec) {
    Map<String, String> labels = new HashMap<>(spec.labels());
    labels.remove(STOPPED);
    return spec.withLabels(labels)
        .withAvailability(isDrainedForItsStop(spec) ? Availability.ACTIVE : spec.availability());
  }

  private static boolean isDrainedForItsStop(NodeSpec spec) {
    return spec.availability() == Availability.DRAIN && spec.labels().containsKey(STOPPED);
  }

  private static boolean isUnseen(Node node) {
    return node.description().equals(NodeDescription.UNKNOWN.withHostname(node.hostname()));
  }
}
