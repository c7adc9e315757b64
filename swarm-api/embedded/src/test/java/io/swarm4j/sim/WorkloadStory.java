package io.swarm4j.sim;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ConfigReference;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.Dependency.DependencyCondition;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.DisconnectPolicy.Survivor;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobPolicyBuilder;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.JobSchedule.Concurrency;
import io.swarm4j.model.JobSchedule.MissedRuns;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Generates the steps of the {@code workloads} scenario, which adds jobs, secrets and configs to
 * random operations on services and random faults. Jobs run once, on request or on a schedule, and
 * some of them fail. Secrets and configs get new versions, and secrets are removed.
 */
final class WorkloadStory extends Story {
  private static final List<String> SECRETS = List.of("token", "key", "password");
  private static final String CONFIG = "settings";
  private static final Duration MAX_PAUSE = Duration.ofSeconds(8);
  private static final int STEPS = 50;

  private final UnaryOperator<ServiceSpec> shape;

  /**
   * Creates a generator of user actions, such as creating services. The actions are added to {@code
   * plan} when {@link #write} is called.
   *
   * @param shape a function that is applied last to the spec of each generated service and job
   */
  WorkloadStory(Plan plan, Chance chance, UnaryOperator<ServiceSpec> shape) {
    super(plan, chance);
    this.shape = shape;
  }

  /**
   * Adds the images of the scenario's jobs. Tasks of "job" complete, and tasks of "broken" fail.
   */
  static SimulationOptions.Builder images(SimulationOptions.Builder swarm) {
    return swarm
        .image("job", SimulatedImage.exits(Duration.ofSeconds(7), 0))
        .image("broken", SimulatedImage.exits(Duration.ofSeconds(3), 1));
  }

  void write() {
    SECRETS.forEach(name -> plan.at(at, "create secret " + name, c -> Users.secret(c, name, "1")));
    plan.at(at, "create config " + CONFIG, c -> Users.config(c, CONFIG, "1"));
    for (int i = 0; i < STEPS; i++) {
      step(i);
      at = at.plus(chance.between(Duration.ZERO, MAX_PAUSE));
    }
  }

  private void step(int number) {
    String job = "job" + chance.nextInt(4);
    String text = Integer.toString(number);
    switch (chance.nextInt(16)) {
      case 0, 1, 2 -> {
        ServiceSpec spec = shape.apply(withDependency(withPayloads(job(job)), number));
        plan.at(at, "create " + job, c -> Users.create(c, spec));
      }
      case 3 -> plan.at(at, "run " + job, c -> Users.run(c, job));
      case 4 -> {
        String image = "job:" + number;
        plan.at(at, "update " + job, c -> Users.update(c, job, Scenarios.image(image)));
      }
      case 5 -> plan.at(at, "remove " + job, c -> Users.remove(c, job));
      case 6 -> plan.at(at, InjectedFault.crash(job, chance.nextInt(2)));
      case 7, 8 -> {
        ServiceSpec any = Scenarios.anySpec("service" + chance.nextInt(6), chance);
        ServiceSpec spec = shape.apply(withDependency(withDisconnect(withPayloads(any)), number));
        plan.at(at, "create " + spec.name(), c -> Users.create(c, spec));
      }
      case 9, 10 -> {
        String secret = any(SECRETS);
        plan.at(at, "renew secret " + secret, c -> Users.secret(c, secret, text));
      }
      case 11 -> plan.at(at, "renew config " + CONFIG, c -> Users.config(c, CONFIG, text));
      case 12 -> {
        String secret = any(SECRETS);
        plan.at(at, "remove secret " + secret, c -> Users.removeSecret(c, secret));
      }
      default -> Scenarios.anyStep(plan, at, chance, number);
    }
  }

  private ServiceSpec job(String name) {
    boolean broken = chance.withProbability(0.25);
    int completions = 1 + chance.nextInt(6);
    ServiceMode mode =
        chance.withProbability(0.25)
            ? new ServiceMode.GlobalJob()
            : new ServiceMode.ReplicatedJob(1 + chance.nextInt(completions), completions);
    ServiceSpec spec = ServiceSpec.of(name, broken ? "broken:1" : "job:1").withMode(mode);
    RestartPolicy restart =
        RestartPolicy.builder()
            .delay(Duration.ofSeconds(chance.nextInt(4)))
            .maxAttempts(broken ? 1 + chance.nextInt(2) : 0)
            .build();
    return spec.withTask(spec.task().withRestart(restart)).withJob(policy(mode));
  }

  private JobPolicy policy(ServiceMode mode) {
    // Limits the random choice of a concurrency policy. A global job never gets the third policy,
    // ALLOW, because its runs cannot overlap.
    int overlaps = mode.isGlobal() ? 2 : 3;
    JobPolicyBuilder policy = JobPolicyBuilder.builder().keepRuns(1 + chance.nextInt(3));
    switch (chance.nextInt(3)) {
      case 0 ->
          policy.schedule(
              new JobSchedule(
                  "* * * * *",
                  "UTC",
                  MissedRuns.values()[chance.nextInt(3)],
                  Concurrency.values()[chance.nextInt(overlaps)]));
      case 1 -> policy.onRequest(true);
      default -> {} // Keeps the default policy, under which the job runs as soon as it is created.
    }
    if (chance.withProbability(0.3)) {
      policy.deadline(Duration.ofSeconds(10 + chance.nextInt(50)));
    }
    return policy.build();
  }

  private ServiceSpec withPayloads(ServiceSpec spec) {
    ContainerSpec container = spec.task().container();
    if (chance.withProbability(0.7)) {
      String secret = any(SECRETS);
      String version = chance.withProbability(0.2) ? "@1" : "";
      container =
          container.withSecrets(
              List.of(
                  new SecretReference(secret + version, FileTarget.of(secret), anyChangePolicy())));
    }
    if (chance.withProbability(0.4)) {
      container =
          container.withConfigs(
              List.of(new ConfigReference(CONFIG, FileTarget.of("/" + CONFIG), anyChangePolicy())));
    }
    return spec.withTask(spec.task().withContainer(container));
  }

  /**
   * Adds a dependency on another service to the spec if {@code step} is even. To avoid cycles, a
   * service depends only on a service whose name ends in a lower number.
   */
  private static ServiceSpec withDependency(ServiceSpec spec, int step) {
    int own = spec.name().charAt(spec.name().length() - 1) - '0';
    if (own == 0 || step % 2 == 1) {
      return spec;
    }
    DependencyCondition condition =
        step % 4 == 0 ? DependencyCondition.STARTED : DependencyCondition.HEALTHY;
    Dependency other = new Dependency("service" + step % own, condition, step % 3 == 0);
    return spec.withTask(spec.task().withDependsOn(List.of(other)));
  }

  /**
   * Gives half of the specs a random disconnect policy, which determines what happens to their
   * tasks while a node is unreachable.
   */
  private ServiceSpec withDisconnect(ServiceSpec spec) {
    Duration after = Duration.ofSeconds(chance.nextInt(40));
    return switch (chance.nextInt(8)) {
      case 0 -> spec.withDisconnect(new DisconnectPolicy.Keep());
      case 1 ->
          spec.withDisconnect(
              new DisconnectPolicy.ReplaceAfter(after, Survivor.values()[chance.nextInt(2)]));
      case 2 -> spec.withDisconnect(new DisconnectPolicy.StopAfter(after));
      case 3 ->
          spec.withUpdate(spec.effectiveUpdate().withOrder(UpdateOrder.STOP_FIRST))
              .withDisconnect(new DisconnectPolicy.Fence(after));
      default -> spec;
    };
  }

  private ChangePolicy anyChangePolicy() {
    return ChangePolicy.values()[chance.nextInt(4)];
  }
}
