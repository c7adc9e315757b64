package io.swarm4j;

import static io.swarm4j.model.ScopeQuota.Resource.CONFIGS;
import static io.swarm4j.model.ScopeQuota.Resource.NETWORKS;
import static io.swarm4j.model.ScopeQuota.Resource.PORTS;
import static io.swarm4j.model.ScopeQuota.Resource.SECRETS;
import static io.swarm4j.model.ScopeQuota.Resource.SERVICES;
import static io.swarm4j.model.ScopeQuota.Resource.TASKS;
import static io.swarm4j.model.ScopeQuota.Resource.VOLUMES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.Mount;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Quota;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ScopeQuotasTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final ScopeQuota NONE = ScopeQuota.NONE;
  private static final ServiceSpec WEB = ServiceSpec.of("web", "a");
  private static final ServiceSpec DB = ServiceSpec.of("db", "a");
  private static final ServiceSpec JOB =
      ServiceSpec.of("job", "brief").withMode(new ServiceMode.ReplicatedJob(2, 2));

  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .managers(3)
          .workers(0)
          .image("brief", SimulatedImage.exits(Duration.ofSeconds(30), 0))
          .image("broken", SimulatedImage.exits(Duration.ZERO, 1))
          .start();
  private final Scopes scopes = sim.swarm().scopes();

  @AfterEach
  void stop() {
    sim.close();
  }

  private Services services(ScopeQuota quota) {
    return scopes.create("acme", quota).services();
  }

  private static ServiceSpec sized(ServiceSpec spec, long limitMib, long reservedMib) {
    return spec.withTask(
        spec.task()
            .withResources(
                new ResourceRequirements(
                    Resources.of(0, limitMib << 20), Resources.of(0, reservedMib << 20), 0)));
  }

  private static void refused(Runnable request, String... words) {
    assertThatThrownBy(request::run)
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("quota")
        .hasMessageContainingAll(words);
  }

  private static void converge(Services services, String name) {
    assertThat(services.await(name, LONG).isConverged()).isTrue();
  }

  @Test
  void aTaskCountsWithItsLimitOrReservationAndTheRefusalHasTheAmounts() {
    Services acme = services(NONE.withMemory(1L << 30));
    acme.create(sized(DB, 0, 256));

    assertThatThrownBy(() -> acme.create(sized(WEB, 512, 16).withReplicas(2)))
        .hasMessageContainingAll(
            "quota.memory", "at most 1 GiB", "scope acme", "has 256 MiB", "adds 1 GiB");
    refused(() -> acme.create(WEB), "a memory limit for service web");
    refused(() -> acme.apply(DB), "a memory limit for service db");
    refused(() -> acme.create(sized(WEB, 1L << 42, 0).withReplicas(1000)), "quota.memory");
    assertThat(acme.create(sized(WEB, 768, 16)).name()).isEqualTo("web");
  }

  @Test
  void cpusCountLikeMemory() {
    ResourceRequirements one = new ResourceRequirements(Resources.of(1, 0), null, 0);
    Services acme = services(NONE.withCpus(2.5));
    acme.create(WEB.withTask(WEB.task().withResources(one)).withReplicas(2));

    refused(() -> acme.scale("web", 3), "'3 CPUs'", "at most 2.5 CPUs");
  }

  @Test
  void objectsAndPortsAreCounted() {
    Swarm acme =
        scopes.create(
            "acme",
            NONE.with(SERVICES, 1)
                .with(PORTS, 0)
                .with(NETWORKS, 1)
                .with(SECRETS, 1)
                .with(CONFIGS, 0));
    acme.services().create(WEB);
    acme.networks().create(NetworkSpec.overlay("a"));
    acme.secrets().create(SecretSpec.of("s", "1"));

    refused(() -> acme.services().create(DB), "'2 services'");
    refused(() -> acme.services().apply(WEB.withPort(8080, 80)), "at most 0 ports");
    refused(() -> acme.networks().create(NetworkSpec.overlay("b")), "at most 1 network,");
    refused(() -> acme.secrets().create(SecretSpec.of("t", "2")), "'2 secrets'");
    refused(() -> acme.configs().create(ConfigSpec.of("c", "1")), "'1 config'");
    acme.services().remove("web");
    assertThat(acme.services().create(DB).name()).isEqualTo("db");
  }

  private static ServiceSpec mounting(ServiceSpec spec, String volume) {
    ContainerSpec container = spec.task().container();
    return spec.withTask(
        spec.task().withContainer(container.withMounts(List.of(Mount.volume(volume, "/data")))));
  }

  @Test
  void volumesCountForEachSlotAndUntilTheyAreReleased() {
    Swarm acme = scopes.create("acme", NONE.with(VOLUMES, 2));
    acme.services().create(mounting(DB, "data-{{.Task.Slot}}").withReplicas(2));
    converge(acme.services(), "db");

    refused(() -> acme.services().scale("db", 3), "'3 volumes'");
    acme.services().scale("db", 1);
    refused(() -> acme.services().create(mounting(WEB, "more")), "'3 volumes'");
    acme.services().remove("db");
    sim.pass(LONG);
    refused(() -> acme.services().create(mounting(WEB, "more")), "'3 volumes'");
    acme.volumes().release("data-1");
    assertThat(acme.services().create(mounting(WEB, "more")).name()).isEqualTo("web");
  }

  @Test
  void aGlobalServiceCountsForEachNode() {
    Services acme = services(NONE.with(TASKS, 2));

    refused(() -> acme.create(WEB.withMode(new ServiceMode.Global())), "'3 tasks'");
  }

  @Test
  void aJobCountsOnlyWhileItRuns() {
    Swarm acme = scopes.create("acme", NONE.with(TASKS, 2));
    acme.services().create(JOB);
    refused(() -> acme.services().create(WEB), "'3 tasks'");
    assertThat(acme.jobs().await("job", 1, LONG).isActive()).isFalse();

    acme.services().create(WEB);

    refused(() -> acme.jobs().run("job", Map.of()), "'3 tasks'");
    refused(() -> acme.jobs().call("job", Map.of(), LONG), "'3 tasks'");
    refused(() -> acme.services().apply(JOB.withEnv("AGAIN", "1")), "'3 tasks'");
  }

  private static ServiceSpec scheduled(JobSchedule.Concurrency concurrency) {
    JobSchedule daily = new JobSchedule("@daily", "UTC", JobSchedule.MissedRuns.SKIP, concurrency);
    return JOB.withJob(JobPolicy.builder().schedule(daily).build());
  }

  @Test
  void aScheduledJobKeepsItsShareAndItsRunsMustNotPileUp() {
    Services acme = services(NONE.with(TASKS, 2));

    refused(() -> acme.create(scheduled(JobSchedule.Concurrency.ALLOW)), "do not overlap");
    acme.create(scheduled(JobSchedule.Concurrency.FORBID));
    refused(() -> acme.create(WEB), "'3 tasks'");
  }

  @Test
  void oneExtraTaskOfAStartFirstUpdateDoesNotCountAgainstTheQuota() {
    Services acme = services(NONE.with(TASKS, 4));
    UpdatePolicy first = UpdatePolicy.builder().order(UpdatePolicy.UpdateOrder.START_FIRST).build();
    ServiceSpec full = WEB.withReplicas(4).withUpdate(first);
    acme.create(full);

    acme.apply(full.withImage("b"));

    converge(acme, "web");
    refused(() -> acme.apply(full.withUpdate(first.withParallelism(0))), "'7 tasks'");
  }

  @Test
  void canariesAndTheJobsOfAReleaseCountWhileItIsHeld() {
    Services acme = services(NONE.with(TASKS, 4));
    acme.create(JOB.withJob(JobPolicy.builder().onRequest(true).build()));
    ServiceSpec web = WEB.withReplicas(3);
    acme.create(web);
    converge(acme, "web");
    UpdatePolicy policy = UpdatePolicy.DEFAULT;
    ServiceSpec next = web.withImage("b");

    refused(() -> acme.apply(next.withUpdate(policy.withCanaries(3))), "'5 tasks'");
    refused(() -> acme.apply(next.withUpdate(policy.withBefore(List.of("job")))), "'5 tasks'");
    acme.apply(next.withUpdate(policy.withCanaries(2)));
    refused(() -> acme.create(DB), "'5 tasks'");
    acme.promote("web");
    converge(acme, "web");
    assertThat(acme.create(DB).name()).isEqualTo("db");
  }

  @Test
  void tasksOfTheOldReleaseCountUntilTheyAreReplaced() {
    Services acme = services(NONE.withMemory(1L << 30));
    ServiceSpec slow = WEB.withUpdate(UpdatePolicy.builder().delay(Duration.ofMinutes(1)).build());
    acme.create(sized(slow, 512, 0).withReplicas(2));
    converge(acme, "web");

    acme.apply(sized(slow, 64, 0).withReplicas(2));

    refused(() -> acme.create(sized(DB, 768, 0)), "quota.memory");
    converge(acme, "web");
    assertThat(acme.create(sized(DB, 768, 0)).name()).isEqualTo("db");
  }

  private static String stack(String image, int web, int db) {
    return "services: {web: {image: "
        + image
        + ", deploy: {update_config: {failure_action: rollback}, replicas: "
        + web
        + "}}, db: {image: a, deploy: {replicas: "
        + db
        + "}}}";
  }

  @Test
  void aStackIsJudgedAsAWholeWithTheReleasesThatItMayReturnTo() {
    Stacks acme = scopes.create("acme", NONE.with(TASKS, 4)).stacks();
    ComposeOptions shop = ComposeOptions.of("shop");
    acme.deployText(stack("a", 1, 3), shop);
    assertThat(acme.await("shop", LONG).isConverged()).isTrue();

    assertThat(acme.deployText(stack("a", 3, 1), shop).updated()).hasSize(2);

    assertThat(acme.await("shop", LONG).isConverged()).isTrue();
    refused(() -> acme.deployText(stack("broken", 1, 3), shop), "'6 tasks'");
  }

  @Test
  void aScopeOverALowerQuotaCanChangeAndShrinkButNotGrowOrGoBack() {
    Services acme = services(NONE);
    acme.create(WEB.withReplicas(4));
    scopes.update("acme", NONE.with(TASKS, 2).withMemory(1L << 30));

    acme.apply(WEB.withImage("b").withReplicas(4));
    converge(acme, "web");
    acme.scale("web", 3);

    refused(() -> acme.scale("web", 4), "'4 tasks'");
    refused(() -> acme.rollbackTo("web", 1), "'4 tasks'");
  }

  @Test
  void requestsThroughAllManagersAtOnceStayWithinTheQuota() {
    Services acme = services(NONE.with(TASKS, 5));

    List<CompletableFuture<Service>> all =
        IntStream.range(0, 12)
            .mapToObj(i -> acme.createAsync(WEB.withName("web" + i)).toCompletableFuture())
            .toList();
    sim.pass(LONG);

    assertThat(acme.list()).hasSize(5);
    assertThat(all).filteredOn(CompletableFuture::isCompletedExceptionally).hasSize(7);
  }

  @Test
  void quotasByLabelAndThoseOfScopesDoNotCountEachOthersServices() {
    Swarm root = sim.swarm();
    Cluster cluster = root.view().cluster();
    root.update(
        cluster.meta().version(),
        cluster.spec().withQuotas(List.of(Quota.ofStack("shop").withTasks(2))));
    ServiceSpec labelled = WEB.withLabels(Map.of(Quota.NAMESPACE, "shop"));

    services(NONE.with(TASKS, 3)).create(labelled.withReplicas(3));
    root.services().create(labelled.withReplicas(2));

    refused(() -> root.services().scale("web", 3), "com.docker.stack.namespace=shop");
  }
}
