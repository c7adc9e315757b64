package io.swarm4j;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.Mount;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RolloutRecord;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.FailureAction;
import io.swarm4j.sim.InjectedFault;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests updates that wait for jobs, for canaries or for a promotion, in a swarm with three
 * managers.
 */
class HeldReleasesTest {
  private static final Duration LONG = ofMinutes(10);
  private static final UpdatePolicy CANARY = UpdatePolicy.DEFAULT.withCanaries(1);
  private static final UpdatePolicy MIGRATED = UpdatePolicy.DEFAULT.withBefore(List.of("migrate"));

  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .managers(3)
          .workers(2)
          .image("migrate", SimulatedImage.exits(ofSeconds(10), 0))
          .image("broken", SimulatedImage.exits(Duration.ofMillis(100), 1))
          .start();
  private final Services services = sim.swarm().services();

  @AfterEach
  void close() {
    sim.check();
    sim.close();
  }

  private static ServiceSpec web(UpdatePolicy policy) {
    return ServiceSpec.of("web", "web:1").withReplicas(3).withUpdate(policy);
  }

  private static ServiceSpec job(String image) {
    ServiceSpec spec =
        ServiceSpec.of("migrate", image)
            .withMode(new ServiceMode.ReplicatedJob(1, 1))
            .withJob(JobPolicy.AT_ONCE.withOnRequest(true));
    return spec.withTask(
        spec.task()
            .withRestart(RestartPolicy.DEFAULT.withCondition(RestartPolicy.RestartCondition.NONE)));
  }

  private List<TaskId> start(ServiceSpec spec) {
    services.create(spec);
    sim.awaitConverged("web");
    return ids();
  }

  private List<TaskId> ids() {
    return sim.running("web").stream().map(Task::id).toList();
  }

  private Convergence release(String image) {
    services.update("web", spec -> spec.withImage(image));
    return services.await("web", LONG);
  }

  private void hold(String image) {
    assertThat(release(image)).matches(Convergence::isHeld, "is held");
  }

  private String image(Task task) {
    return sim.swarm().view().specOf(task).task().container().image();
  }

  private List<String> images() {
    return sim.running("web").stream().map(this::image).sorted().toList();
  }

  private List<Task> canaries() {
    return sim.running("web").stream().filter(services.get("web")::isCanary).toList();
  }

  private List<JobRun> runs(String job) {
    return Objects.requireNonNull(services.get(job).job()).runs();
  }

  private String host(Task task) {
    return Objects.requireNonNull(sim.cluster().machineOf(Objects.requireNonNull(task.nodeId())));
  }

  @Test
  void aCanaryRunsBesideTheOldTasksAndStaysWhenItIsPromoted() {
    List<TaskId> old = start(web(CANARY));
    hold("web:2");
    sim.pass(ofMinutes(5));
    assertThat(images()).containsExactly("web:1", "web:1", "web:1", "web:2");
    assertThat(ids()).containsAll(old);
    assertThat(services.await("web", LONG).toString())
        .contains("release held", "swarm4j promote web");
    TaskId canary = canaries().get(0).id();

    services.promote("web");
    Service done = sim.awaitConverged("web");

    assertThat(images()).containsExactly("web:2", "web:2", "web:2");
    assertThat(ids()).contains(canary);
    assertThat(done.rollouts())
        .extracting(RolloutRecord::outcome)
        .containsExactly(RolloutRecord.Outcome.COMPLETED);
    assertThat(story()).contains("holds its release and has its canary ready", "was promoted");
  }

  private String story() {
    return sim.swarm().history().ofService("web").toString();
  }

  @Test
  void aWholeSecondSetTakesOverInOneStep() {
    start(web(CANARY.withCanaries(UpdatePolicy.ALL_CANARIES).withCanaryShare(0)));
    hold("web:2");
    List<TaskId> green = canaries().stream().map(Task::id).toList();

    services.promote("web");
    assertThat(sim.cluster().await(() -> services.get("web").hold() == null, LONG)).isTrue();

    assertThat(ids()).hasSize(3).isEqualTo(green);
  }

  @Test
  void anAbortOrARollbackLeavesTheOldTasksAsTheyAre() {
    List<TaskId> old = start(web(CANARY));
    hold("web:2");
    services.abort("web");
    assertThat(services.await("web", LONG))
        .isInstanceOf(Convergence.RolledBack.class)
        .asString()
        .contains("aborted on request");
    assertThat(story()).contains("has aborted its release");
    hold("web:3");
    services.rollback("web");
    assertThat(services.await("web", LONG)).isInstanceOf(Convergence.RolledBack.class);

    assertThat(ids()).isEqualTo(old);
    assertThat(services.get("web").spec()).isEqualTo(web(CANARY));
  }

  @Test
  void aRollbackToAnAbortedReleaseIsHeldAgainAndOneToAPromotedReleaseIsNot() {
    start(web(CANARY));
    hold("web:2");
    services.abort("web");
    services.rollbackTo("web", 2);
    assertThat(services.await("web", LONG).isHeld()).isTrue();
    services.promote("web");
    sim.awaitConverged("web");

    services.rollback("web");
    sim.awaitConverged("web");
    assertThat(images()).containsExactly("web:1", "web:1", "web:1");
  }

  @Test
  void replacementsAndNewSlotsRunTheOldRelease() {
    start(web(CANARY));
    hold("web:2");
    services.scale("web", 5);
    sim.cluster().crashTask(sim.running("web").get(0).id(), 1);
    sim.pass(ofMinutes(1));
    sim.swarm().nodes().drain(host(canaries().get(0)), LONG);
    sim.faults().now(InjectedFault.leaderLoss());
    sim.pass(ofMinutes(3));
    sim.faults()
        .now(
            InjectedFault.isolation(
                sim.running("web").stream()
                    .map(this::host)
                    .filter(name -> name.startsWith("w"))
                    .findFirst()
                    .orElseThrow()));
    sim.pass(ofMinutes(3));

    assertThat(services.await("web", LONG).isHeld()).isTrue();
    assertThat(images()).containsExactly("web:1", "web:1", "web:1", "web:1", "web:1", "web:2");
    services.abort("web");
    assertThat(services.await("web", LONG)).isInstanceOf(Convergence.RolledBack.class);
    assertThat(images()).hasSize(5).containsOnly("web:1");
  }

  @Test
  void aNewReleaseTakesThePlaceOfTheHeldOne() {
    services.create(job("migrate:1"));
    List<TaskId> old = start(web(MIGRATED.withCanaries(1)));
    hold("web:2");
    hold("web:3");
    assertThat(images()).containsExactly("web:1", "web:1", "web:1", "web:3");
    assertThat(runs("migrate")).hasSize(3);

    assertThat(release("web:1").isConverged()).isTrue();
    assertThat(ids()).isEqualTo(old);
    assertThat(runs("migrate")).hasSize(3);
  }

  @Test
  void theHealthyTimeBeginsAgainWithEachCanary() {
    start(web(CANARY.withPromoteAfter(ofMinutes(5))));
    services.update("web", spec -> spec.withImage("web:2"));
    sim.pass(ofMinutes(4));
    sim.faults().now(InjectedFault.powerOff(host(canaries().get(0))));
    sim.pass(ofMinutes(4));
    assertThat(canaries()).hasSize(1);

    sim.awaitConverged("web");
    assertThat(images()).containsExactly("web:2", "web:2", "web:2");
  }

  @Test
  void aCanaryThatFailsFollowsTheFailureAction() {
    List<TaskId> old = start(web(CANARY));
    Convergence paused = release("broken:1");
    assertThat(paused)
        .isInstanceOf(Convergence.Paused.class)
        .asString()
        .contains("failure of canary web.4", "exit (1)");
    assertThat(paused.isHeld()).isFalse();
    assertThatThrownBy(() -> services.promote("web"))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("failure of canary");

    services.update(
        "web", spec -> spec.withUpdate(CANARY.withFailureAction(FailureAction.ROLLBACK)));
    services.promote("web"); // An early promotion does not skip the monitoring of the canary.
    assertThat(services.await("web", LONG))
        .isInstanceOf(Convergence.RolledBack.class)
        .asString()
        .contains("failure of canary");
    assertThat(ids()).isEqualTo(old);
  }

  @Test
  void canariesWithoutANodeFailAtTheProgressDeadline() {
    List<TaskId> old = start(web(CANARY.withProgressDeadline(ofMinutes(2))));
    services.update("web", spec -> spec.withConstraint("node.labels.gpu==yes"));

    assertThat(services.await("web", LONG).toString()).contains("not ready within 2m");
    assertThat(ids()).isEqualTo(old);
  }

  @Test
  void theFirstTasksWaitForTheJobAndForItsRepair() {
    services.create(job("broken:1"));
    services.create(web(MIGRATED.withCanaries(1)));
    assertThat(services.await("web", LONG))
        .isInstanceOf(Convergence.Paused.class)
        .asString()
        .contains("failure of job migrate", "exit (1)");
    assertThat(services.tasks("web")).isEmpty();
    assertThatThrownBy(() -> services.abort("web")).hasMessageContaining("first release");

    services.apply(job("migrate:1"));
    sim.awaitConverged("web");
    assertThat(runs("migrate"))
        .extracting(JobRun::state)
        .containsExactly(JobRun.State.COMPLETED, JobRun.State.FAILED);
  }

  @Test
  void aFailedJobLeavesTheOldReleaseWhole() {
    services.create(job("migrate:1"));
    List<TaskId> old = start(web(MIGRATED).withPort(8080, 80));
    services.apply(job("broken:1"));
    services.apply(web(MIGRATED).withImage("web:2").withPort(9090, 80));
    assertThat(services.await("web", LONG)).isInstanceOf(Convergence.Paused.class);
    assertThat(ids()).isEqualTo(old);
    assertThat(services.get("web").endpoint().ports())
        .extracting(PortSpec::published)
        .containsExactly(8080);

    sim.cluster().crashTask(old.get(0), 1);
    sim.pass(ofMinutes(1));
    assertThat(images()).containsExactly("web:1", "web:1", "web:1");
    assertThat(runs("migrate")).hasSize(2);

    services.apply(job("migrate:2"));
    assertThat(sim.awaitConverged("web").endpoint().ports())
        .extracting(PortSpec::published)
        .containsExactly(9090);
  }

  @Test
  void aJobWithoutRestartsIsNotRepeatedWhenItsNodeIsLost() {
    services.create(job("migrate:1").withConstraint("node.role==worker"));
    start(web(MIGRATED.withFailureAction(FailureAction.ROLLBACK)));
    services.update("web", spec -> spec.withImage("web:2"));
    sim.pass(ofSeconds(3));
    sim.faults().now(InjectedFault.powerOff(host(sim.running("migrate").get(0))));

    assertThat(services.await("web", LONG)).isInstanceOf(Convergence.RolledBack.class);
    assertThat(services.tasks("migrate")).filteredOn(task -> task.iteration() == 2).hasSize(1);
  }

  @Test
  void aGlobalServiceKeepsItsNodesWhileItsCanaryRuns() {
    List<TaskId> old = start(web(CANARY).withMode(new ServiceMode.Global()));
    services.update("web", spec -> spec.withImage("web:2").withConstraint("node.role==worker"));
    assertThat(services.await("web", LONG).isHeld()).isTrue();
    sim.cluster().join(sim.cluster().addWorker("w3", Map.of()));
    sim.pass(ofMinutes(1));
    assertThat(ids()).containsAll(old);
    assertThat(images()).hasSize(7).containsOnlyOnce("web:2");

    services.promote("web");
    sim.awaitConverged("web");
    assertThat(images()).containsExactly("web:2", "web:2", "web:2");
  }

  @Test
  void aServiceWithoutReplicasGetsItsCanaryWhenItIsScaledUp() {
    start(web(CANARY).withReplicas(0));
    hold("web:2");
    services.scale("web", 1);
    assertThat(services.await("web", LONG).isHeld()).isTrue();
    assertThat(images()).containsExactly("web:1", "web:2");
  }

  @Test
  void secretRotationRestartsTasksWithoutRunningTheReleaseJob() {
    sim.swarm().secrets().create(SecretSpec.of("key", "1"));
    services.create(job("migrate:1"));
    List<TaskId> old =
        start(
            web(MIGRATED.withCanaries(1))
                .withSecret(
                    new SecretReference(
                        "key", SecretReference.of("key").file(), ChangePolicy.RESTART)));
    assertThat(sim.swarm().secrets().rotate(SecretSpec.of("key", "2"), LONG).isComplete()).isTrue();
    sim.awaitConverged("web");
    assertThat(ids()).doesNotContainAnyElementsOf(old);
    assertThat(runs("migrate")).hasSize(1);

    hold("web:2");
    Task canary = canaries().get(0);
    assertThat(sim.swarm().secrets().rotate(SecretSpec.of("key", "3"), ofSeconds(30)).isComplete())
        .isFalse();
    assertThat(services.await("web", LONG).isHeld()).isTrue();
    assertThat(canaries()).singleElement().extracting(Task::id).isNotEqualTo(canary.id());
    assertThat(runs("migrate")).hasSize(2);
  }

  @Test
  void scalingPushesNoReleaseOutOfTheHistory() {
    start(web(UpdatePolicy.DEFAULT));
    assertThat(release("web:2").isConverged()).isTrue();
    services.scale("web", 0); // No task refers to the first spec any more.
    for (int i = 0; i < 40; i++) {
      services.scale("web", i % 2 + 1);
    }
    assertThat(services.rollback("web").spec().mode()).isEqualTo(new ServiceMode.Replicated(1));
    assertThat(services.rollbackTo("web", 1).spec().task().container().image()).isEqualTo("web:1");
  }

  @Test
  void aPlanShowsTheCanaryAndTheHold() {
    services.create(job("migrate:1"));
    start(web(MIGRATED.withCanaries(1)));
    ServicePlan plan = services.plan(web(MIGRATED.withCanaries(1)).withImage("web:2"));

    assertThat(plan.outcome().isHeld()).isTrue();
    assertThat(plan.steps())
        .extracting(ServicePlan.Step::action)
        .containsExactly(ServicePlan.Action.START);
    assertThat(runs("migrate")).hasSize(1);
  }

  private void deploy(int version, String job) {
    String file =
        """
        services:
          web:
            image: web:V
            deploy: {update_config: {x-hold: {before: migrate, canaries: all, canary_share: 10%}}}
          worker:
            image: worker:V
            deploy: {labels: {swarm4j.update.before: migrate}}
          migrate:
            image: migrate:V
            deploy: {mode: replicated-job, JOB}
        """;
    sim.swarm()
        .stacks()
        .deploy(
            ComposeFile.read(
                "shop.yml",
                file.replace(":V", ":" + version).replace("JOB", job),
                ComposeOptions.of("shop")));
    sim.awaitConverged("shop_worker");
  }

  @ParameterizedTest
  @ValueSource(strings = {"x-job: {on_request: true}", "replicas: 1"})
  void theServicesOfAStackShareOneRunOfItsNewJob(String job) {
    deploy(1, job);
    deploy(2, job);
    deploy(2, job);

    assertThat(services.await("shop_web", LONG).isHeld()).isTrue();
    assertThat(runs("shop_migrate")).extracting(JobRun::specVersion).containsExactly(2L, 1L);
    assertThat(services.get("shop_web").spec().effectiveUpdate().canaryShare()).isEqualTo(10);
  }

  @Test
  void aReleaseRunsTheJobOfItsOwnScope() {
    services.create(job("broken:1"));
    Services acme = sim.swarm().scopes().create("acme", ScopeQuota.NONE).services();
    assertThatThrownBy(() -> acme.create(web(MIGRATED))).hasMessageContaining("an existing job");
    acme.create(job("migrate:1"));
    acme.create(web(MIGRATED));

    assertThat(acme.await("web", LONG).isConverged()).isTrue();
    assertThat(runs("migrate")).isEmpty();
  }

  @Test
  void promoteAndAbortExplainWhyNoReleaseIsHeld() {
    start(web(UpdatePolicy.DEFAULT));
    assertThatThrownBy(() -> services.promote("web"))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("web holds no release to promote: its update policy has no job");
    services.apply(web(CANARY));
    assertThatThrownBy(() -> services.abort("web"))
        .hasMessageContaining("no release to abort: update the service first");
  }

  @Test
  void invalidReleaseSettingsAreRefusedWithTheirReasons() {
    services.create(ServiceSpec.of("db", "db:1"));
    ServiceSpec web = web(CANARY);
    Map<String, ServiceSpec> refused =
        Map.of(
            "an existing job", web(MIGRATED),
            "a job: a service of the mode", web(MIGRATED.withBefore(List.of("db"))),
            "is fenced", web.withDisconnect(new DisconnectPolicy.Fence(ofSeconds(20))),
            "host mode", web.withEndpoint(EndpointSpec.publish(PortSpec.host(80, 80))),
            "keeps data in the mount /data",
                web.withTask(
                    web.task()
                        .withContainer(
                            web.task()
                                .container()
                                .withMounts(List.of(Mount.volume("data", "/data"))))),
            "a rollback always starts immediately", web.withRollback(CANARY),
            "canaryShare requires canaries", web(UpdatePolicy.DEFAULT.withCanaryShare(5)),
            "set the fields of UpdatePolicy",
                web.withLabels(Map.of("swarm4j.update.canaries", "1")));
    refused.forEach((words, spec) ->
        assertThatThrownBy(() -> services.create(spec))
            .isInstanceOf(InvalidSpecException.class)
            .hasMessageContaining(words));
  }
}
