package io.swarm4j.sim;

import io.swarm4j.Convergence;
import io.swarm4j.internal.admission.Readmission;
import io.swarm4j.internal.explain.Convergences;
import io.swarm4j.internal.explain.PlacementModels;
import io.swarm4j.internal.explain.TaskTally;
import io.swarm4j.internal.leader.Components;
import io.swarm4j.internal.workers.Declaration;
import io.swarm4j.internal.workers.WorkerPauses;
import io.swarm4j.internal.workers.WorkerSpecs;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.allocator.AllocationCheck;
import io.swarm4j.network.internal.allocator.Allocator;
import io.swarm4j.network.internal.allocator.AllocatorOptions;
import io.swarm4j.orchestrator.internal.Capacity;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.time.Ids;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

/** Supplies the simulator with the production reconcilers and admission rules. */
class SimulatedEngine implements SimulatedParts, SimulatedApplication {

  /**
   * The subnet of the simulated ingress network. It has room for a million tasks and does not
   * overlap the address pools of overlay networks.
   */
  private static final String INGRESS = "172.16.0.0/12";

  private final PlacementOptions placement;

  SimulatedEngine() {
    this(PlacementOptions.DEFAULT);
  }

  SimulatedEngine(PlacementOptions placement) {
    this.placement = placement;
  }

  @Override
  public List<Reconciler> components() {
    return Components.of(
        AllocatorOptions.DEFAULT.withAddressForEveryTask(true), placement, Capacity.UNLIMITED);
  }

  @Override
  public void bootstrap(Transaction tx, Ids ids) {
    if (NetworkLookup.ingress(tx) == null) {
      tx.put(
          Network.create(
              ids.network(),
              NetworkSpecBuilder.builder()
                  .name("ingress")
                  .ingress(true)
                  .pools(List.of(NetworkSpec.IpPool.of(INGRESS)))
                  .build()));
    }
  }

  @Override
  public List<String> inconsistencies(List<? extends Reconciler> components, State atRest) {
    List<String> wrong = new ArrayList<>(AllocationCheck.needlessWaits(atRest));
    for (Reconciler component : components) {
      if (component instanceof Allocator allocator) {
        wrong.addAll(allocator.differences(atRest));
      }
    }
    return wrong;
  }

  @Override
  public boolean isConverged(View view, Service service, Instant now) {
    return new Convergences(
                view, List.of(), new PlacementModels(placement), now, TaskTally.DEFAULT_STEADY_TIME)
            .judge(service.id())
        instanceof Convergence.Converged;
  }

  @Override
  public boolean readmits(State newest, StoreObject written) {
    return Readmission.holds(newest, written, new Eligibility(placement.filters()));
  }

  /**
   * Adds the workloads that the simulated application declares to a node's description. Version 1
   * of the application has a singleton, a sharded worker and a scheduled job. Version 2 adds a
   * second singleton, and version 3 adds a shard.
   */
  @Override
  public NodeDescription describe(NodeDescription member, int release) {
    List<ServiceSpec> specs = new ArrayList<>();
    specs.add(WorkerSpecs.singleton("billing"));
    specs.add(WorkerSpecs.sharded("consume", release < 3 ? 3 : 4));
    specs.add(
        WorkerSpecs.scheduled(
                "report", "*/" + JOB_PERIOD.toSeconds() + " * * * * *", ZoneOffset.UTC)
            .withStopGrace(Duration.ofSeconds(release < 3 ? 10 : 9)));
    if (release > 1) {
      specs.add(WorkerSpecs.singleton("audit"));
    }
    List<String> images = specs.stream().map(spec -> spec.task().container().image()).toList();
    return member
        .withImages(new NodeDescription.Images(images, false))
        .withDeclared(
            specs.stream()
                .map(spec -> Declaration.encode(WorkerSpecs.versioned(spec, release + ".0")))
                .toList());
  }

  @Override
  public void pause(Transaction tx, String worker) {
    WorkerPauses.pause(tx, worker);
  }

  @Override
  public void resume(Transaction tx, String worker, boolean makeUp) {
    WorkerPauses.resume(tx, worker, makeUp);
  }

  @Override
  public boolean isPaused(View view, String worker) {
    return WorkerPauses.pausedSince(view, worker) != null;
  }
}
