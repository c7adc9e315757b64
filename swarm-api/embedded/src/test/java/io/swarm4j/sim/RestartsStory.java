package io.swarm4j.sim;

import io.swarm4j.model.Mount;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Generates the steps of the {@code restarts} scenario. Nodes restart in place, some under a new
 * name and some for longer than the leader waits. Meanwhile services with volumes or published
 * ports are updated and rolled back, jobs run, nodes are drained, and leaders change.
 */
final class RestartsStory extends Story {
  private static final List<String> MACHINES = List.of("m1", "m2", "m3", "w1", "w2");
  private static final List<String> SERVICES = List.of("db", "queue", "web", "agent");
  private static final List<String> JOBS = List.of("dump", "sweep");
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final int STEPS = 30;

  RestartsStory(Plan plan, Chance chance) {
    super(plan, chance);
  }

  void write() {
    plan.at(at, "watch volumes and published ports", RestartInvariants::watch);
    create(withData(service("db", UpdateOrder.STOP_FIRST)));
    create(withData(service("queue", anyOrder())).withReplicas(2));
    create(service("web", anyOrder()).withReplicas(3).withEndpoint(Scenarios.published(8080)));
    create(withData(service("agent", anyOrder())).withMode(new ServiceMode.Global()));
    create(withData(ServiceSpec.of("dump", "job:1")).withMode(new ServiceMode.ReplicatedJob(1, 1)));
    create(ServiceSpec.of("sweep", "job:1").withMode(new ServiceMode.GlobalJob()));
    for (int i = 0; i < STEPS; i++) {
      // Short pauses let a restart begin in the middle of a replacement.
      at = at.plus(chance.between(Duration.ZERO, Duration.ofSeconds(any(List.of(2, 30)))));
      step(i);
    }
  }

  private void step(int number) {
    String name = any(SERVICES);
    String machine = any(MACHINES);
    String job = any(JOBS);
    switch (chance.nextInt(14)) {
      case 0, 1, 2 -> restart(machine);
      case 3 -> {
        plan.at(at, InjectedFault.rename(machine, machine + "-" + number));
        restart(machine);
      }
      case 4, 5, 6 -> update(name, "release web:" + number, Scenarios.image("web:" + number));
      case 7 -> plan.at(at, "roll " + name + " back", c -> Users.rollback(c, name));
      case 8 -> plan.at(at, "run " + job, c -> Users.run(c, job));
      case 9 -> {
        Scenarios.availability(plan, at, machine, Availability.DRAIN);
        Scenarios.availability(
            plan, at.plus(chance.between(Duration.ZERO, WAIT)), machine, Availability.ACTIVE);
      }
      case 10 -> plan.at(at, InjectedFault.crash(name, 1));
      case 11 -> {
        update("db", "scale to 0", spec -> spec.withReplicas(0));
        at = at.plusSeconds(chance.nextInt(10));
        update("db", "scale to 1", spec -> spec.withReplicas(1));
      }
      default -> plan.at(at, InjectedFault.leadershipLoss());
    }
  }

  private void restart(String machine) {
    Duration longest = any(List.of(Duration.ofSeconds(10), WAIT.plusSeconds(30)));
    plan.during(
        at,
        at.plus(chance.between(Duration.ZERO, longest)),
        InjectedFault.restartInPlace(machine, WAIT));
  }

  private static ServiceSpec service(String name, UpdateOrder order) {
    UpdatePolicy policy = UpdatePolicy.builder().order(order).build();
    return ServiceSpec.of(name, "web:1").withUpdate(policy).withRollback(policy);
  }

  private ServiceSpec withData(ServiceSpec spec) {
    List<Mount> mounts = List.of(Mount.volume(spec.name() + "-{{.Task.Slot}}", "/data"));
    return spec.withTask(spec.task().withContainer(spec.task().container().withMounts(mounts)))
        .withLabels(
            Map.of("swarm4j.moves.local-data", any(List.of("prefers", "prefers", "requires"))));
  }

  private UpdateOrder anyOrder() {
    return any(List.of(UpdateOrder.STOP_FIRST, UpdateOrder.START_FIRST));
  }
}
