package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.orchestrator.internal.Placements;
import io.swarm4j.scheduler.Filter;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Answers the orchestrator's questions from the scheduler's model, without assigning a task. */
final class ModelPlacements implements Placements {
  private final Eligibility eligibility;
  private final Function<Transaction, ClusterModel> currentModel;

  ModelPlacements(PlacementOptions options, Function<Transaction, ClusterModel> currentModel) {
    this.eligibility = new Eligibility(options.filters());
    this.currentModel = currentModel;
  }

  @Override
  public boolean allows(ServiceSpec spec, Node node) {
    return eligibility.allows(spec, node);
  }

  @Override
  public boolean tolerates(ServiceSpec spec, Node node) {
    return eligibility.tolerates(spec, node);
  }

  @Override
  public String rejectingFilter(ServiceSpec spec, Node node) {
    Filter filter = eligibility.rejectingFilter(spec, node);
    return filter == null ? "" : filter.name();
  }

  @Override
  public @Nullable NodeId firstWithRoom(
      Transaction tx, Service service, Iterable<Node> candidates, List<Task> stopped) {
    ClusterModel model = currentModel.apply(tx);
    TaskGroup group = groupOf(model, service, tx);
    model.rulesFor(group);
    stopped.forEach(task -> model.setAside(task, tx));
    try {
      for (Node node : candidates) {
        int slot = model.nodes.slotOf(node.id());
        if (slot >= 0 && model.checks.firstRefusal(group, slot) == Checks.PASS) {
          return node.id();
        }
      }
      return null;
    } finally {
      stopped.forEach(task -> model.putBack(task, tx));
      model.dropIfUnused(group);
    }
  }

  @Override
  public Capacity capacity(Transaction tx, Service service) {
    ClusterModel model = currentModel.apply(tx);
    TaskGroup group = groupOf(model, service, tx);
    int suitable = 0;
    int largeEnough = 0;
    for (Node node : tx.nodes()) {
      if (!node.mustBeEmpty()
          && node.spec().availability() == Availability.ACTIVE
          && model.checks.suits(group, model.nodes.slotOf(node.id()))) {
        suitable++;
        largeEnough += node.capacity().holds(group.spec.task().resources().reserved()) ? 1 : 0;
      }
    }
    model.dropIfUnused(group);
    boolean hasHostPorts =
        group.spec.endpoint().ports().stream()
            .anyMatch(port -> port.publishMode() == PublishMode.HOST);
    return new Capacity(suitable, largeEnough, hasHostPorts ? 1 : group.maxPerNode, hasHostPorts);
  }

  private static TaskGroup groupOf(ClusterModel model, Service service, State state) {
    return Objects.requireNonNull(model.groupOf(service.id(), service.specVersion(), state));
  }
}
