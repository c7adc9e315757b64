package io.swarm4j.sim;

import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.orchestrator.internal.JobWrites;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * Generates the steps of the {@code tenants} simulation scenario. Tenants deploy, scale and update
 * services and run jobs regardless of their quotas, while the operator changes the quotas. The
 * requests bypass the admission checks, so only the scheduler enforces the quotas. At the end the
 * quotas are lifted, and all waiting tasks must run.
 */
final class TenantsStory extends Story {
  private static final List<String> MACHINES =
      List.of("m1", "m2", "m3", "w1", "w2", "w3", "w4", "w5");
  private static final List<String> SCOPES = List.of("acme", "globex");
  private static final List<String> SERVICES = List.of("web", "worker", "agent");
  private static final String JOB = ReleasesStory.JOB;
  private static final long UNIT = 64L << 20;
  private static final int STEPS = 35;

  TenantsStory(Plan plan, Chance chance) {
    super(plan, chance);
  }

  void write() {
    for (String scope : SCOPES) {
      setQuota(scope, quota());
      deploy(scope, job(1));
      deploy(scope, service("web", 1));
    }
    for (int i = 2; i < STEPS; i++) {
      at = at.plus(chance.between(Duration.ZERO, Duration.ofSeconds(6)));
      step(chance.withProbability(0.75) ? SCOPES.get(0) : SCOPES.get(1), any(SERVICES), i);
      plan.at(at, "check who waits", TenantsStory::checkWaits);
    }
    plan.at(at.plusSeconds(10), "lift the quotas", TenantsStory::liftQuotas);
    // Lifts the quotas a second time. A request that sets a quota may have been waiting for a
    // leader, and may have taken effect only after the quotas were first lifted.
    plan.at(at.plusSeconds(120), "lift the quotas again", TenantsStory::liftQuotas);
  }

  /**
   * Removes the quotas of all scopes. Retries until the request succeeds, because it can be lost
   * with a leader.
   */
  private static void liftQuotas(SimulatedCluster cluster) {
    cluster
        .requests()
        .ofUser(tx -> {
          tx.scopes().forEach(scope -> tx.put(scope.withQuota(ScopeQuota.NONE)));
          return true;
        })
        .whenComplete((_, failure) -> {
          if (failure != null) {
            cluster.users().schedule(Duration.ofSeconds(5), () -> liftQuotas(cluster));
          }
        });
  }

  private void step(String scope, String name, int number) {
    switch (chance.nextInt(20)) {
      case 0, 1, 2, 3 -> deploy(scope, service(name, number));
      case 4, 5, 6 -> change(scope, name, "release " + number, Scenarios.image(image(number)));
      case 7, 8 -> {
        int replicas = chance.nextInt(7);
        change(
            scope,
            name,
            replicas + " replicas",
            spec -> spec.mode().isGlobal() ? spec : spec.withReplicas(replicas));
      }
      case 9 -> deploy(scope, job(number));
      case 10 ->
          ask(
              scope,
              JOB,
              "run",
              (tx, job) -> {
                if (JobWrites.mayStart(job)) {
                  JobWrites.start(tx, job, null, Map.of());
                }
              });
      case 11, 12 -> ask(scope, name, "promote", ServiceWrites::promote);
      case 13 -> ask(scope, name, "abort", ServiceWrites::abort);
      case 14 ->
          ask(
              scope,
              name,
              "roll back",
              (tx, service) -> ServiceWrites.rollback(tx, service, service.previousVersion()));
      case 15 -> ask(scope, name, "remove", (tx, service) -> tx.put(service.withRemoved(tx.now())));
      case 16 -> setQuota(scope, quota());
      case 17 -> {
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

  private ScopeQuota quota() {
    ScopeQuota tasks = ScopeQuota.NONE.with(ScopeQuota.Resource.TASKS, 1 + chance.nextInt(8));
    return switch (chance.nextInt(4)) {
      case 0 -> tasks;
      case 1 -> tasks.withCpus(0.25 * (1 + chance.nextInt(12)));
      case 2 -> tasks.withMemory(UNIT * (1 + chance.nextInt(12)));
      default -> ScopeQuota.NONE.withMemory(UNIT * (1 + chance.nextInt(12)));
    };
  }

  private String image(int number) {
    return any(List.of("web:", "web:", "stubborn:", "stubborn:", "broken:")) + number;
  }

  private ServiceSpec service(String name, int number) {
    ServiceSpec spec = sized(ServiceSpec.of(name, image(number)).withUpdate(policy()));
    if (!name.equals("agent")) {
      return spec.withReplicas(1 + chance.nextInt(4));
    }
    Placement nodes = Placement.constrained("node.role==" + any(List.of("manager", "worker")));
    return spec.withMode(new ServiceMode.Global()).withTask(spec.task().withPlacement(nodes));
  }

  private ServiceSpec job(int number) {
    int tasks = 1 + chance.nextInt(6);
    ServiceSpec spec =
        sized(ServiceSpec.of(JOB, (chance.withProbability(0.8) ? JOB : "broken") + ":" + number))
            .withMode(new ServiceMode.ReplicatedJob(tasks, tasks))
            .withJob(JobPolicy.AT_ONCE.withOnRequest(true));
    return spec.withTask(spec.task().withRestart(RestartPolicy.DEFAULT.withMaxAttempts(1)));
  }

  private ServiceSpec sized(ServiceSpec spec) {
    Resources limits = Resources.of(0.25 * (1 + chance.nextInt(3)), UNIT * (1 + chance.nextInt(3)));
    return spec.withTask(spec.task().withResources(new ResourceRequirements(limits, null, 0)));
  }

  private UpdatePolicy policy() {
    return UpdatePolicy.builder()
        .parallelism(chance.nextInt(3))
        .order(any(List.of(UpdatePolicy.UpdateOrder.values())))
        .failureAction(
            any(List.of(UpdatePolicy.FailureAction.PAUSE, UpdatePolicy.FailureAction.ROLLBACK)))
        .before(chance.withProbability(0.25) ? List.of(JOB) : List.of())
        .canaries(any(List.of(0, 0, 0, 1, UpdatePolicy.ALL_CANARIES)))
        .build();
  }

  private void setQuota(String name, ScopeQuota quota) {
    request(
        "give " + name + " " + quota.limits(),
        (cluster, tx) -> {
          Scope scope = tx.scopeNamed(name);
          tx.put(
              scope == null
                  ? new Scope(cluster.ids().scope(), Meta.NEW, name, quota, tx.revision(), null)
                  : scope.withQuota(quota));
        });
  }

  private void deploy(String scope, ServiceSpec spec) {
    request(
        "deploy " + scope + "/" + spec.name(),
        (cluster, whole) -> {
          Transaction tx = whole.in(scope);
          Service present = tx.serviceNamed(spec.name());
          if (present != null) {
            ServiceWrites.update(tx, present, spec);
          } else if (whole.scopeNamed(scope) != null) {
            ServiceWrites.create(tx, cluster.ids().service(), spec);
          }
        });
  }

  private void change(String scope, String name, String what, UnaryOperator<ServiceSpec> change) {
    ask(
        scope,
        name,
        what + " of",
        (tx, service) -> ServiceWrites.update(tx, service, change.apply(service.spec())));
  }

  private void ask(String scope, String name, String what, BiConsumer<Transaction, Service> work) {
    request(
        what + " " + scope + "/" + name,
        (_, whole) -> {
          Service service = whole.in(scope).serviceNamed(name);
          if (service != null) {
            work.accept(whole.in(scope), service);
          }
        });
  }

  private void request(String what, BiConsumer<SimulatedCluster, Transaction> work) {
    plan.at(at, what, cluster -> Users.request(cluster, what, tx -> work.accept(cluster, tx)));
  }

  private static void checkWaits(SimulatedCluster cluster) {
    for (String scope : SCOPES) {
      List<Task> waiting = QuotasAreKept.waitingNeedlessly(cluster.view(), scope);
      if (!waiting.isEmpty()) {
        cluster
            .supervision()
            .failNow("no task waits for a quota that has room", waiting.toString());
      }
    }
  }
}
