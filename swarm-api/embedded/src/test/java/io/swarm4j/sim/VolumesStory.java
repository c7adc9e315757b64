package io.swarm4j.sim;

import io.swarm4j.model.Mount;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Generates the steps of the {@code volumes} simulation scenario. Services with data in volumes,
 * some of them shared, are scaled to zero, removed, recreated and given other data policies.
 * Meanwhile nodes are drained or lost, and volumes are released, which makes the swarm forget where
 * their data is.
 */
final class VolumesStory extends Story {
  private static final List<String> NODES = List.of("w1", "w2", "w3", "w4", "w5");
  private static final List<String> SERVICES = List.of("db", "queue", "backup");
  private static final List<String> VOLUMES = List.of("data", "data", "part-{{.Task.Slot}}");
  private static final int STEPS = 30;
  private static final Duration MAX_FAULT = Duration.ofMinutes(2);
  private static final Duration TO_RECOVER = Duration.ofMinutes(1);

  VolumesStory(Plan plan, Chance chance) {
    super(plan, chance);
  }

  void write() {
    SERVICES.forEach(this::create);
    for (int i = 0; i < STEPS; i++) {
      at = at.plus(chance.between(Duration.ZERO, Duration.ofSeconds(15)));
      step(i);
    }
    at = at.plus(MAX_FAULT).plus(TO_RECOVER);
    Scenarios.availability(plan, at, any(NODES), Availability.PAUSE);
    SERVICES.forEach(name -> plan.at(at, InjectedFault.crash(name, 1)));
    at = at.plusSeconds(20);
    SERVICES.forEach(name -> policy(name, "prefers"));
    plan.at(at.plus(TO_RECOVER), "look for tasks that still wait", VolumesStory::requireFreed);
  }

  /**
   * Checks that no task still waits for the node that holds its volume, although the service no
   * longer requires that volume. Run this check before the simulation makes all nodes active again.
   * Activating the nodes would unblock such a task and hide the defect.
   */
  private static void requireFreed(SimulatedCluster cluster) {
    View view = cluster.view();
    for (Service service : view.services()) {
      for (Task task : view.tasksOf(service.id())) {
        if (task.isDesiredAlive()
            && task.status().reason() instanceof Reason.NoSuitableNode
            && new Vacancies(view, service).existFor(task)) {
          cluster
              .supervision()
              .failNow(
                  "a task waits for its volume only while it requires it",
                  view.nameOf(task) + ": " + task.status().err());
        }
      }
    }
  }

  private void create(String name) {
    UpdateOrder order = any(List.of(UpdateOrder.STOP_FIRST, UpdateOrder.START_FIRST));
    ServiceSpec spec =
        mounting(ServiceSpec.of(name, "web:1"), any(VOLUMES))
            .withMode(
                chance.withProbability(0.1)
                    ? new ServiceMode.Global()
                    : new ServiceMode.Replicated(1 + chance.nextInt(3)))
            .withUpdate(UpdatePolicy.builder().order(order).build())
            .withLabels(labels(anyPolicy()));
    plan.at(at, "create " + name, c -> Users.create(c, spec));
  }

  private void step(int number) {
    String name = any(SERVICES);
    String node = any(NODES);
    switch (chance.nextInt(13)) {
      case 0, 1 -> {
        scale(name, 0);
        at = at.plusSeconds(chance.nextInt(30));
        scale(name, 1 + chance.nextInt(3));
      }
      case 2 -> {
        plan.at(at, "remove " + name, c -> Users.remove(c, name));
        at = at.plusSeconds(chance.nextInt(30));
        create(name);
      }
      case 3, 4 -> policy(name, anyPolicy());
      case 5 -> update(name, "release web:" + number, Scenarios.image("web:" + number));
      case 6 -> {
        String volume = any(VOLUMES);
        update(name, "volume " + volume, spec -> mounting(spec, volume));
      }
      case 7 -> plan.at(at, "roll " + name + " back", c -> Users.rollback(c, name));
      case 8 -> plan.at(at, InjectedFault.crash(name, 1));
      case 9 -> plan.at(at, "release volumes of " + node, c -> Users.releaseVolumes(c, node));
      case 10 -> {
        Scenarios.availability(
            plan, at, node, any(List.of(Availability.PAUSE, Availability.DRAIN)));
        Scenarios.availability(
            plan, at.plus(chance.between(Duration.ZERO, MAX_FAULT)), node, Availability.ACTIVE);
      }
      default -> {
        InjectedFault fault =
            any(List.of(InjectedFault.leaderLoss(), InjectedFault.powerOff(node)));
        plan.during(at, at.plusSeconds(1 + chance.nextInt(60)), fault);
      }
    }
  }

  private void scale(String name, int replicas) {
    update(
        name,
        "scale to " + replicas,
        spec -> spec.mode().isGlobal() ? spec : spec.withReplicas(replicas));
  }

  private void policy(String name, String policy) {
    update(name, "policy " + policy, spec -> spec.withLabels(labels(policy)));
  }

  private static ServiceSpec mounting(ServiceSpec spec, String volume) {
    List<Mount> mounts = List.of(Mount.volume(volume, "/data"));
    return spec.withTask(spec.task().withContainer(spec.task().container().withMounts(mounts)));
  }

  private static Map<String, String> labels(String policy) {
    return Map.of("swarm4j.moves.local-data", policy);
  }

  private String anyPolicy() {
    return any(List.of("requires", "requires", "prefers"));
  }
}
