package io.swarm4j.sim;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Placement;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TopologyLimit;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Generates the steps of the {@code contention} scenario, a variant of {@link WorkloadStory} in
 * which the nodes lack the capacity for all tasks. Services and jobs reserve CPUs and host ports,
 * keep data on their nodes, and have affinities and priorities. Updates change these requirements,
 * and the swarm is rebalanced.
 */
final class ContentionStory {
  private static final String ZONE = "node.labels.zone";
  private static final int SERVICES = 6;
  private static final int UPDATES = 12;
  private static final int DISRUPTIONS = 5;
  private static final Duration LENGTH = Duration.ofSeconds(200);

  private final Plan plan;
  private final Chance chance;

  ContentionStory(Plan plan, Chance chance) {
    this.plan = plan;
    this.chance = chance;
  }

  void write() {
    new WorkloadStory(plan, chance, spec -> demands().apply(spec)).write();
    for (int i = 0; i < UPDATES; i++) {
      String name = anyService();
      Demand demand = any(all());
      plan.at(
          chance.between(Duration.ZERO, LENGTH),
          "give " + name + " " + demand.what(),
          c -> Users.update(c, name, demand.change()));
    }
    for (int i = 0; i < DISRUPTIONS; i++) {
      Duration at = chance.between(Duration.ZERO, LENGTH);
      switch (chance.nextInt(4)) {
        case 0, 1 -> plan.at(at, "rebalance", Users::rebalance);
        case 2 -> plan.during(at, at.plusSeconds(1 + chance.nextInt(30)), InjectedFault.closing());
        default -> plan.at(at, InjectedFault.leadershipLoss());
      }
    }
  }

  /**
   * A scheduling requirement of a service.
   *
   * @param what the description that appears in the plan
   * @param change adds the requirement to a spec
   */
  private record Demand(String what, UnaryOperator<ServiceSpec> change) {}

  private Function<ServiceSpec, ServiceSpec> demands() {
    Function<ServiceSpec, ServiceSpec> some = processors().change();
    for (Demand demand : all()) {
      if (chance.withProbability(0.35)) {
        some = some.andThen(demand.change());
      }
    }
    return some;
  }

  private List<Demand> all() {
    return List.of(processors(), priority(), volume(), neighbor(), limit(), hostPort());
  }

  private Demand processors() {
    int cpus = chance.nextInt(3);
    var resources = new ResourceRequirements(null, Resources.of(cpus, 0), 0);
    return new Demand(cpus + " CPUs", spec -> spec.withTask(spec.task().withResources(resources)));
  }

  /**
   * Returns a spec modification that gives a service a random priority. It leaves scheduled jobs
   * unchanged, because they would preempt other tasks every minute and the swarm would never
   * settle.
   */
  private Demand priority() {
    int priority = 10 * chance.nextInt(3);
    return new Demand(
        "priority " + priority,
        spec -> spec.effectiveJob().schedule() == null ? spec.withPriority(priority) : spec);
  }

  private Demand volume() {
    String data = any(List.of("prefers", "requires"));
    return new Demand(
        "a volume that it " + data,
        spec -> {
          var container = spec.task().container().withMounts(List.of(Mount.volume("data", "/d")));
          return spec.withTask(spec.task().withContainer(container))
              .withLabels(Map.of("swarm4j.moves.local-data", data));
        });
  }

  private Demand neighbor() {
    String other = anyService();
    Affinity rule = chance.withProbability(0.5) ? Affinity.near(other) : Affinity.apart(other);
    UnaryOperator<ServiceSpec> change = placed(old -> old.withAffinities(List.of(rule)));
    return new Demand(
        "a place " + rule.kind() + " " + other,
        spec -> rule.equals(Affinity.near(spec.name())) ? spec : change.apply(spec));
  }

  private Demand limit() {
    if (chance.withProbability(0.3)) {
      TopologyLimit zones =
          any(List.of(TopologyLimit.skew(ZONE, 1), TopologyLimit.replicas(ZONE, 2)));
      return new Demand("a limit of " + zones, placed(old -> old.withTopology(List.of(zones))));
    }
    int most = chance.nextInt(3);
    return new Demand("a limit of " + most, placed(old -> old.withMaxReplicasPerNode(most)));
  }

  /**
   * Returns a function that changes the placement of a spec. It leaves global services unchanged,
   * because they have no choice of nodes.
   */
  private static UnaryOperator<ServiceSpec> placed(UnaryOperator<Placement> change) {
    return spec ->
        spec.mode().isGlobal()
            ? spec
            : spec.withTask(spec.task().withPlacement(change.apply(spec.task().placement())));
  }

  private Demand hostPort() {
    int port = 9_000 + chance.nextInt(2);
    EndpointSpec endpoint = EndpointSpec.publish(PortSpec.host(port, 80));
    return new Demand(
        "host port " + port, spec -> spec.mode().isJob() ? spec : spec.withEndpoint(endpoint));
  }

  private String anyService() {
    return "service" + chance.nextInt(SERVICES);
  }

  private <T> T any(List<T> all) {
    return all.get(chance.nextInt(all.size()));
  }
}
