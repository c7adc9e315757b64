package io.swarm4j.sim;

import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.MovePolicy.Allowance;
import io.swarm4j.model.MovePolicy.LocalData;
import io.swarm4j.model.MovePolicy.OnDrain;
import io.swarm4j.model.MovePolicy.OnPlacementChange;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Generates the steps of the {@code moves} scenario, in which tasks constantly have to move between
 * nodes. Nodes are drained, relabeled and powered off, and the swarm is rebalanced, while services
 * are updated and scaled.
 */
final class MovesStory extends Story {
  private static final List<String> NODES = List.of("m1", "w1", "w2", "w3", "w4", "w5");
  private static final List<String> SERVICES = List.of("shop", "mail", "db");
  private static final int STEPS = 30;

  MovesStory(Plan plan, Chance chance) {
    super(plan, chance);
  }

  void write() {
    NODES.forEach(node -> label(node, "a", at));
    for (String name : SERVICES) {
      ServiceSpec spec = spec(name);
      plan.at(at, "create " + name, c -> Users.create(c, spec));
    }
    for (int i = 0; i < STEPS; i++) {
      at = at.plus(chance.between(Duration.ZERO, Duration.ofSeconds(15)));
      step(i);
    }
    NODES.forEach(node -> label(node, "a", at));
  }

  private void step(int number) {
    String name = any(SERVICES);
    String node = any(NODES);
    switch (chance.nextInt(12)) {
      case 0, 1, 2 -> {
        Scenarios.availability(plan, at, node, Availability.DRAIN);
        Scenarios.availability(plan, at.plusSeconds(chance.nextInt(90)), node, Availability.ACTIVE);
      }
      case 3, 4 -> {
        label(node, "b", at);
        label(node, "a", at.plusSeconds(chance.nextInt(90)));
      }
      case 5, 6 -> plan.at(at, "rebalance", Users::rebalance);
      case 7 ->
          plan.at(
              at,
              "release web:" + number + " of " + name,
              c -> Users.update(c, name, Scenarios.image("web:" + number)));
      case 8 -> {
        int replicas = 1 + chance.nextInt(8);
        plan.at(
            at,
            "scale " + name + " to " + replicas,
            c -> Users.update(c, name, spec -> spec.withReplicas(replicas)));
      }
      case 9 -> plan.at(at, InjectedFault.crash(name, 1));
      default -> {
        InjectedFault fault =
            any(
                List.of(
                    InjectedFault.leadershipLoss(),
                    InjectedFault.leaderLoss(),
                    InjectedFault.powerOff(node)));
        plan.during(at, at.plusSeconds(1 + chance.nextInt(40)), fault);
      }
    }
  }

  private void label(String node, String zone, Duration when) {
    plan.at(
        when,
        "put " + node + " into zone " + zone,
        c -> Users.node(c, node, spec -> spec.withLabels(Map.of("zone", zone))));
  }

  private ServiceSpec spec(String name) {
    UpdateOrder order = any(List.of(UpdateOrder.STOP_FIRST, UpdateOrder.START_FIRST));
    MovePolicy moves =
        new MovePolicy(
            any(List.of(Allowance.percent(25), Allowance.tasks(2), Allowance.tasks(0))),
            chance.nextInt(3),
            OnDrain.GRADUAL,
            OnPlacementChange.GRADUAL,
            LocalData.PREFERS);
    ServiceSpec spec =
        ServiceSpec.of(name, "web:1")
            .withReplicas(1 + chance.nextInt(8))
            .withUpdate(UpdatePolicy.builder().order(order).build())
            .withLabels(moves.addedTo(Map.of()));
    return chance.withProbability(0.7)
        ? spec.withTask(spec.task().withPlacement(Placement.constrained("node.labels.zone == a")))
        : spec;
  }
}
