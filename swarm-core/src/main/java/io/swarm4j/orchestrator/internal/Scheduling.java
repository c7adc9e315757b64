package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.store.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the scheduler of a control loop. */
public final class Scheduling {
  static final Placements UNREGISTERED = new ConstraintsOnly();

  private Scheduling() {}

  public static Placements of(Control control) {
    Placements scheduler =
        control instanceof Placements.Registry registry ? registry.registered() : null;
    return scheduler == null ? UNREGISTERED : scheduler;
  }

  /**
   * Answers for a control loop whose tasks are assigned by a reconciler other than the scheduler.
   */
  private static final class ConstraintsOnly implements Placements {
    @Override
    public boolean allows(ServiceSpec spec, Node node) {
      return spec.task().placement().allows(node);
    }

    @Override
    public @Nullable NodeId firstWithRoom(
        Transaction tx, Service service, Iterable<Node> candidates, List<Task> stopped) {
      for (Node node : candidates) {
        if (node.isSchedulable() && allows(service.spec(), node)) {
          return node.id();
        }
      }
      return null;
    }

    @Override
    public Capacity capacity(Transaction tx, Service service) {
      int nodes =
          (int)
              tx.nodes().stream()
                  .filter(node ->
                      !node.mustBeEmpty() && node.spec().availability() == Availability.ACTIVE)
                  .filter(node -> allows(service.spec(), node))
                  .count();
      return new Capacity(nodes, nodes, 0, false);
    }
  }
}
