package io.swarm4j.orchestrator;

import io.swarm4j.model.Node;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.ImageNodes;
import io.swarm4j.store.Transaction;
import java.util.stream.Stream;

/**
 * Checks whether a roll-out can succeed at all, before any task is stopped.
 *
 * <p>Only certain obstacles are reported. The check uses the total capacity of each node, because
 * resources that other tasks have reserved may become free.
 */
final class Feasibility {
  private Feasibility() {}

  /**
   * Returns the reason why no node can run a task of the service's current spec. Rolling out such a
   * spec would stop the running tasks without replacing them. Returns an empty string if a suitable
   * node exists, if no task is running, or if the service is global.
   */
  static String obstacle(Transaction tx, Service service) {
    if (service.spec().mode().isGlobal() || eligible(tx, service.spec()) > 0) {
      return "";
    }
    for (Task task : tx.tasksOf(service.id())) {
      if (task.isDesiredAlive() && task.state() == TaskState.RUNNING) {
        return allowed(tx, service.spec()).findAny().isEmpty()
            ? "no active node satisfies the placement of the new spec"
            : "no active node that satisfies the placement has the resources that the new spec"
                + " reserves";
      }
    }
    return "";
  }

  /**
   * Checks whether a replacement task has room to start while the task that it replaces is still
   * running. Returns the reason why that is never possible for this service, or an empty string if
   * it is possible.
   */
  static String noRoomBeside(Transaction tx, Service service) {
    ServiceSpec spec = service.spec();
    boolean hostPorts =
        spec.endpoint().ports().stream()
            .map(PortSpec::publishMode)
            .anyMatch(mode -> mode == PublishMode.HOST);
    if (spec.mode() instanceof ServiceMode.Replicated mode) {
      int perNode = hostPorts ? 1 : spec.task().placement().maxReplicasPerNode();
      boolean full = perNode > 0 && eligible(tx, spec) * perNode <= mode.replicas();
      return full
          ? "the service's host ports or its limit of replicas per node leave no node for an"
              + " additional task"
          : "";
    }
    return hostPorts
        ? "the old task on each node occupies the host ports that the new task needs"
        : "";
  }

  private static long eligible(Transaction tx, ServiceSpec spec) {
    Resources reserved = spec.task().resources().reserved();
    return allowed(tx, spec).filter(node -> node.capacity().holds(reserved)).count();
  }

  /**
   * Returns the active nodes that are not down, satisfy the placement constraints, and qualify for
   * the spec's image.
   */
  private static Stream<Node> allowed(Transaction tx, ServiceSpec spec) {
    return tx.nodes().stream()
        .filter(node -> !node.mustBeEmpty())
        .filter(node -> node.spec().availability() == Node.Availability.ACTIVE)
        .filter(node -> spec.task().placement().allows(node))
        .filter(new ImageNodes(tx.nodes(), spec.task()));
  }
}
