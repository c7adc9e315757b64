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
import io.swarm4j.orchestrator.LocalData;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The transactions of nodes that leave the swarm, or drain for a stop. */
public final class Departures {
  /**
   * The label of a node that has drained itself. The swarm remembers that, because the node may not
   * hear the answer to its request.
   */
  static final String STOPPED = "swarm4j.drained-until-restart";

  private Departures() {}

  /**
   * Has a node's tasks started elsewhere at once, instead of after its missing heartbeats; what was
   * a manager is none any more. Of a node that was never seen nothing stays.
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
   * Has an active node's tasks moved away while it still runs, and gives it tasks again when it is
   * back. One that an operator has paused or drained stays so, as does one whose tasks no other
   * node could take.
   */
  public static Drained drain(Transaction tx, NodeId id, DrainRequest request) {
    Node node = tx.node(id);
    if (node == null) {
      return new Drained(false, false, List.of());
    }
    NodeSpec spec = request.begin() ? drained(tx, node) : back(node.spec());
    if (!spec.equals(node.spec())) {
      tx.put(node.withSpec(spec));
    }
    return new Drained(
        spec.availability() == Availability.DRAIN,
        isDrainedForItsStop(spec),
        tx.tasksOn(id).stream().filter(task -> stays(tx, task)).map(Task::id).toList());
  }

  /** Nodes that are down or full count as places to go: they may be free within the drain. */
  private static boolean stays(State state, Task task) {
    Service service = state.service(task.serviceId());
    if (service == null || !task.isDesiredAlive()) {
      return false;
    }
    ServiceSpec spec = service.spec();
    return LocalData.onlyHome(state, service.id(), spec, task.slot()) != null
        || state.nodes().stream()
            .filter(other -> !other.id().equals(task.nodeId()))
            .noneMatch(spec.task().placement()::allows);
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

  /** The spec of a node that is back from its stop. */
  static NodeSpec back(NodeSpec spec) {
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
