package io.swarm4j.sim;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.Hold;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.FailureAction;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Generates the steps of the {@code releases} scenario, in which service updates wait for their
 * jobs, canaries and promotion. Meanwhile users promote and abort updates, scale services, drain
 * nodes and update again. Leaders are lost at each stage.
 */
final class ReleasesStory extends Story {
  private static final List<String> MACHINES =
      List.of("m1", "m2", "m3", "w1", "w2", "w3", "w4", "w5");
  private static final List<String> SERVICES = List.of("web", "agent");
  static final String JOB = "migrate";
  private static final String SECRET = "key";
  private static final int STEPS = 45;

  ReleasesStory(Plan plan, Chance chance) {
    super(plan, chance);
  }

  static SimulationOptions.Builder images(SimulationOptions.Builder swarm) {
    return swarm
        .image(JOB, SimulatedImage.exits(Duration.ofSeconds(3), 0))
        .image("broken", SimulatedImage.exits(Duration.ofMillis(400), 1));
  }

  void write() {
    plan.at(at, "create secret", c -> Users.secret(c, SECRET, "0"));
    create(job());
    at = at.plusSeconds(1);
    create(service("web").withReplicas(1 + chance.nextInt(5)).withPort(8080, 80));
    create(service("agent").withMode(new ServiceMode.Global()));
    at = at.plusSeconds(1 + chance.nextInt(20));
    if (chance.withProbability(0.5)) {
      plan.at(at, "users ask all managers in turn", c -> c.requests().useAllManagers());
    }
    for (int i = 2; i < STEPS; i++) {
      at = at.plus(chance.between(Duration.ZERO, Duration.ofSeconds(10)));
      step(chance.withProbability(0.7) ? "web" : any(SERVICES), i);
    }
  }

  private ServiceSpec job() {
    ServiceSpec spec =
        ServiceSpec.of(JOB, JOB + ":1")
            .withLabels(Map.of(HeldReleasesAreWhole.RELEASES_ONLY, "true"))
            .withMode(new ServiceMode.ReplicatedJob(1, 1))
            .withJob(JobPolicy.AT_ONCE.withOnRequest(true));
    RestartPolicy restart =
        chance.withProbability(0.5)
            ? RestartPolicy.DEFAULT.withCondition(RestartCondition.NONE)
            : RestartPolicy.DEFAULT.withMaxAttempts(1);
    return spec.withTask(spec.task().withRestart(restart));
  }

  private ServiceSpec service(String name) {
    ServiceSpec spec = ServiceSpec.of(name, "web:1").withUpdate(policy());
    return spec.withTask(
            spec.task().withRestart(RestartPolicy.builder().delay(Duration.ofSeconds(1)).build()))
        .withSecret(
            new SecretReference(SECRET, SecretReference.of(SECRET).file(), ChangePolicy.RESTART));
  }

  private UpdatePolicy policy() {
    UpdatePolicy policy =
        UpdatePolicy.builder()
            .parallelism(chance.nextInt(3))
            .order(any(List.of(UpdateOrder.values())))
            .failureAction(any(List.of(FailureAction.PAUSE, FailureAction.ROLLBACK)))
            .before(chance.withProbability(0.7) ? List.of(JOB) : List.of())
            .canaries(any(List.of(0, 1, 1, 2, UpdatePolicy.ALL_CANARIES)))
            .approval(chance.withProbability(0.2))
            .build();
    if (policy.canaries() == 0) {
      return policy;
    }
    policy = policy.withCanaryShare(any(List.of(0, 10, 100)));
    return chance.withProbability(0.4)
        ? policy.withPromoteAfter(Duration.ofSeconds(chance.nextInt(20)))
        : policy;
  }

  private void step(String name, int number) {
    switch (chance.nextInt(18)) {
      case 0, 1, 2, 3 -> release(name, (chance.withProbability(0.8) ? "web:" : "broken:") + number);
      case 4 ->
          update(
              JOB,
              "new image",
              Scenarios.image((chance.withProbability(0.7) ? JOB + ":" : "broken:") + number));
      case 5, 6, 7 -> plan.at(at, "promote " + name, c -> Users.promote(c, name));
      case 8 -> plan.at(at, "abort " + name, c -> Users.abort(c, name));
      case 9 -> plan.at(at, "roll back " + name, c -> Users.rollback(c, name));
      case 10 -> {
        int replicas = chance.nextInt(7);
        update("web", replicas + " replicas", spec -> spec.withReplicas(replicas));
      }
      case 11 -> {
        UpdatePolicy policy = policy();
        update(name, "new policy", spec -> spec.withUpdate(policy));
      }
      case 12 -> plan.at(at, InjectedFault.crash(name, 1));
      case 13 -> plan.at(at, "rotate secret", c -> Users.secret(c, SECRET, "" + number));
      case 14 -> {
        String machine = any(MACHINES);
        Scenarios.availability(plan, at, machine, Availability.DRAIN);
        Scenarios.availability(
            plan, at.plusSeconds(chance.nextInt(60)), machine, Availability.ACTIVE);
      }
      default ->
          plan.during(
              at,
              at.plus(chance.between(Duration.ZERO, Duration.ofSeconds(45))),
              RandomFaults.draw(chance, MACHINES));
    }
  }

  /**
   * Adds a scenario step that updates a service to a new image.
   *
   * <p>With a probability of 60%, this method also adds two losses of the leader. One occurs at a
   * random time. The other occurs when the update reaches a randomly chosen stage: running jobs,
   * running canaries, waiting for promotion, or failed.
   */
  private void release(String name, String image) {
    update(name, "release " + image, Scenarios.image(image));
    if (chance.withProbability(0.6)) {
      Hold.Stage stage = any(List.of(Hold.Stage.values()));
      plan.at(
          at,
          "lose the leader when " + name + " is in stage " + stage,
          c ->
              c.faults()
                  .after(
                      view -> isIn(view.serviceNamed(name), stage),
                      InjectedFault.leadershipLoss()));
      Duration from = at.plusMillis(chance.nextInt(8_000));
      plan.during(from, from.plusMillis(500 + chance.nextInt(5_000)), InjectedFault.leaderLoss());
    }
  }

  private static boolean isIn(@Nullable Service service, Hold.Stage stage) {
    return service != null && service.hold() != null && service.hold().stage() == stage;
  }
}
