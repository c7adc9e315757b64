package io.swarm4j.sim;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.FailureAction;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Generates the steps of the {@code operations} scenario, which applies many overlapping operations
 * to a few services. They include failing releases, scaling, label changes, rollbacks, removals,
 * and drains and pauses of nodes.
 */
final class OperationsStory extends Story {
  private static final List<String> NODES = List.of("w1", "w2", "w3", "w4", "w5");
  private static final List<String> SERVICES = List.of("shop", "mail", "db");
  private static final List<String> KEYS = List.of("key", "token");
  private static final int STEPS = 40;

  OperationsStory(Plan plan, Chance chance) {
    super(plan, chance);
  }

  /**
   * Limits the resources of the nodes and adds the scenario's images. Tasks of "bad" crash, those
   * of "typo" fail to prepare, those of "once" complete, and those of "slow" take 90 seconds to
   * stop.
   */
  static SimulationOptions.Builder images(SimulationOptions.Builder swarm) {
    return swarm
        .nodeResources(Resources.of(4, 4L << 30))
        .image("bad", SimulatedImage.exits(Duration.ofSeconds(3), 1))
        .image("typo", SimulatedImage.builder().prepareFailure(1).build())
        .image("once", SimulatedImage.exits(Duration.ofSeconds(5), 0))
        .image("slow", SimulatedImage.builder().stopDelay(Duration.ofSeconds(90)).build());
  }

  void write() {
    SERVICES.forEach(this::create);
    for (int i = 0; i < STEPS; i++) {
      step(i);
      at = at.plus(chance.between(Duration.ZERO, Duration.ofSeconds(12)));
    }
  }

  private void create(String name) {
    create(spec(name));
  }

  private void step(int number) {
    String name = any(SERVICES);
    String node = any(NODES);
    switch (chance.nextInt(22)) {
      case 0, 1, 2 -> update(name, "release web:" + number, Scenarios.image("web:" + number));
      case 3, 4, 5 -> {
        String image = any(List.of("bad:", "bad:", "typo:")) + number;
        update(name, "release " + image, Scenarios.image(image));
      }
      case 6, 7 -> {
        int replicas = chance.nextInt(6);
        update(
            name,
            "scale to " + replicas,
            spec -> spec.mode().isGlobal() ? spec : spec.withReplicas(replicas));
      }
      case 8 -> {
        Map<String, String> labels = Map.of("build", Integer.toString(number));
        update(name, "label with " + labels, spec -> spec.withLabels(labels));
      }
      case 9 ->
          update(name, "force", spec -> spec.withTask(spec.task().withForceUpdate(number + 1L)));
      case 10 -> update(name, "nothing new", UnaryOperator.identity());
      case 11 -> {
        UpdatePolicy policy = policy();
        update(name, "change the policy", spec -> spec.withUpdate(policy));
      }
      case 12 -> plan.at(at, "roll " + name + " back", c -> Users.rollback(c, name));
      case 13 -> {
        plan.at(at, "remove " + name, c -> Users.remove(c, name));
        create(name); // Recreate the service immediately.
      }
      case 14 -> plan.at(at, InjectedFault.crash(name, 1));
      case 15 -> {
        String key = any(KEYS);
        ChangePolicy onChange = any(List.of(ChangePolicy.values()));
        plan.at(at, "write secret " + key, c -> Users.secret(c, key, "text " + number));
        update(name, "need for secret " + key, spec -> withSecret(spec, key, onChange));
      }
      case 16 -> {
        String key = any(KEYS);
        plan.at(at, "remove secret " + key, c -> Users.removeSecret(c, key));
      }
      case 17 -> {
        ResourceRequirements needs = needs();
        update(name, needs.toString(), spec -> spec.withTask(spec.task().withResources(needs)));
      }
      case 18 -> {
        int most = chance.nextInt(3);
        update(name, "limit of " + most + " a node", spec -> limited(spec, most));
      }
      case 19, 20 -> {
        Availability wanted = any(List.of(Availability.PAUSE, Availability.DRAIN));
        Scenarios.availability(plan, at, node, wanted);
        Scenarios.availability(
            plan, at.plusSeconds(chance.nextInt(120)), node, Availability.ACTIVE);
      }
      default -> {
        InjectedFault fault =
            any(
                List.of(
                    InjectedFault.leaderLoss(),
                    InjectedFault.powerOff(node),
                    InjectedFault.closing()));
        plan.during(at, at.plusSeconds(1 + chance.nextInt(40)), fault);
      }
    }
  }

  private ServiceSpec spec(String name) {
    boolean global = chance.withProbability(0.2);
    String image =
        chance.withProbability(0.7) ? "web:1" : any(List.of("slow:1", "once:1", "typo:1"));
    ServiceSpec spec =
        ServiceSpec.of(name, image)
            .withUpdate(policy())
            .withMode(
                global ? new ServiceMode.Global() : new ServiceMode.Replicated(chance.nextInt(6)));
    if (chance.withProbability(0.3)) {
      spec = limited(spec, 1 + chance.nextInt(2));
    }
    if (chance.withProbability(0.3)) {
      spec = spec.withTask(spec.task().withResources(needs()));
    }
    Duration grace = Duration.ofSeconds(chance.withProbability(0.3) ? 120 : 10);
    return spec.withTask(
        spec.task()
            .withRestart(restart())
            .withContainer(spec.task().container().withStopGracePeriod(grace)));
  }

  private static ServiceSpec limited(ServiceSpec spec, int perNode) {
    Placement placement = spec.task().placement();
    return spec.mode().isGlobal()
        ? spec
        : spec.withTask(spec.task().withPlacement(placement.withMaxReplicasPerNode(perNode)));
  }

  private static ServiceSpec withSecret(ServiceSpec spec, String name, ChangePolicy onChange) {
    SecretReference secret = new SecretReference(name, FileTarget.of(name), onChange);
    return spec.withTask(
        spec.task().withContainer(spec.task().container().withSecrets(List.of(secret))));
  }

  private ResourceRequirements needs() {
    return new ResourceRequirements(null, Resources.of(1 + chance.nextInt(3), 0), 0);
  }

  private RestartPolicy restart() {
    RestartCondition any = any(List.of(RestartCondition.values()));
    return RestartPolicy.builder()
        .condition(chance.withProbability(0.5) ? RestartCondition.ANY : any)
        .delay(Duration.ofSeconds(chance.nextInt(3)))
        .maxAttempts(chance.nextInt(4))
        .build();
  }

  private UpdatePolicy policy() {
    return UpdatePolicy.builder()
        .parallelism(chance.nextInt(3))
        .delay(Duration.ofSeconds(chance.nextInt(8)))
        .order(any(List.of(UpdateOrder.STOP_FIRST, UpdateOrder.START_FIRST)))
        .failureAction(chance.withProbability(0.7) ? FailureAction.ROLLBACK : FailureAction.PAUSE)
        .build();
  }
}
