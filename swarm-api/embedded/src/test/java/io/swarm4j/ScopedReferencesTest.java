package io.swarm4j;

import static io.swarm4j.SimSwarm.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.Dependency.DependencyCondition;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Mount;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.scheduler.Verdict;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that every manager component resolves the references in a spec within that spec's scope.
 */
class ScopedReferencesTest {
  private final SimSwarm sim = SimSwarm.workers(2);
  private final Swarm acme = sim.swarm.scopes().create("acme", ScopeQuota.NONE);
  private final Swarm globex = sim.swarm.scopes().create("globex", ScopeQuota.NONE);

  @AfterEach
  void close() {
    sim.close();
  }

  /** Returns pairs of different scopes, with the default scope in either position. */
  static Stream<Arguments> pairs() {
    return Stream.of(
        Arguments.of("acme", "globex"), Arguments.of("acme", ""), Arguments.of("", "globex"));
  }

  private Swarm in(String scope) {
    return sim.swarm.scopes().open(scope);
  }

  private static ServiceSpec on(String node, String name) {
    return ServiceSpec.of(name, name + ":1").withConstraint("node.hostname==" + node);
  }

  private static void run(Swarm swarm, ServiceSpec spec) {
    swarm.services().apply(spec);
    swarm.services().awaitConverged(spec.name(), LONG);
  }

  private static Task task(Swarm swarm, String service) {
    return swarm.services().tasks(service).stream()
        .filter(Task::isDesiredAlive)
        .findFirst()
        .orElseThrow();
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void aDependencyIsMetOnlyByAServiceOfTheSameScope(String one, String other) {
    run(in(other), on("w1", "db"));
    in(one).services().create(on("nowhere", "db"));
    ServiceSpec web = on("w1", "web");
    Dependency db = new Dependency("db", DependencyCondition.HEALTHY, false);
    in(one).services().create(web.withTask(web.task().withDependsOn(List.of(db))));
    sim.pass(LONG);
    assertThat(task(in(one), "web").status().reason()).isInstanceOf(Reason.Waiting.class);

    in(other).services().remove("db");
    run(in(one), on("w2", "db"));

    assertThat(in(one).services().awaitConverged("web", LONG).tasks()).isEqualTo(1);
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void apartKeepsOnlyServicesOfTheSameScopeAway(String one, String other) {
    run(in(one), on("w1", "cache").withAffinity(Affinity.apart("web")));

    run(in(other), on("w1", "web"));
    in(one).services().create(on("w1", "web"));
    sim.pass(LONG);

    assertThat(task(in(one), "web").state()).isEqualTo(TaskState.PENDING);
    assertThat(task(in(one), "cache").state()).isEqualTo(TaskState.RUNNING);
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void nearMeansTheServiceOfTheSameScope(String one, String other) {
    run(in(one), on("w2", "db"));
    run(in(other), on("w1", "db"));

    run(in(one), ServiceSpec.of("web", "web:1").withReplicas(3).withAffinity(Affinity.near("db")));

    assertThat(in(one).services().tasks("web")).extracting(sim::host).containsOnly("w2");
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void aNewVersionOfASecretRestartsOnlyItsOwnUsers(String one, String other) {
    SecretReference key =
        new SecretReference("key", SecretReference.of("key").file(), ChangePolicy.RESTART);
    for (String scope : List.of(one, other)) {
      in(scope).secrets().create(SecretSpec.of("key", "of " + scope));
      run(in(scope), on("w1", "web").withSecret(key));
    }
    Task rotated = task(in(one), "web");
    Task untouched = task(in(other), "web");

    in(one).secrets().addVersion(SecretSpec.of("key", "new"));
    sim.pass(LONG);

    assertThat(task(in(one), "web").id()).isNotEqualTo(rotated.id());
    assertThat(task(in(other), "web")).isEqualTo(untouched);
    assertThat(in(other).secrets().get("key").version()).isEqualTo(1);
    in(one).services().awaitConverged("web", LONG);
    in(other).services().awaitConverged("web", LONG);
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void volumesOfOneNameHaveHomesOfTheirOwn(String one, String other) {
    run(in(other), withData(on("w1", "db")));
    run(in(one), withData(on("w2", "db")));
    run(in(one), withData(on("w2", "backup")));
    run(in(other), withData(ServiceSpec.of("backup", "backup:1")));

    assertThat(in(one).volumes().list())
        .extracting(Volume::qualifiedName)
        .containsExactly("data@w2");
    assertThat(in(other).volumes().list())
        .extracting(Volume::qualifiedName)
        .containsExactly("data@w1");
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void aVolumeIsNotInUseByAnotherScopeOnItsNode(String one, String other) {
    run(in(other), withData(on("w1", "db")));
    run(in(one), withData(on("w1", "db")));
    in(one).services().remove("db");
    sim.pass(LONG);

    in(one).volumes().release("data");

    assertThat(in(one).volumes().list()).isEmpty();
    assertThat(in(other).volumes().list()).hasSize(1);
  }

  private static ServiceSpec withData(ServiceSpec spec) {
    List<Mount> mounts = List.of(Mount.volume("data", "/data"));
    return spec.withTask(spec.task().withContainer(spec.task().container().withMounts(mounts)))
        .withLabels(Map.of("swarm4j.moves.local-data", "requires"));
  }

  @Test
  void aTenantLearnsThatAPortIsTakenButNotByWhom() {
    run(globex, on("w1", "shop").withPort(8080, 80));
    String id = globex.services().get("shop").id().toString();

    assertThatThrownBy(() -> acme.services().create(on("w1", "web").withPort(8080, 80)))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("port '8080' is not available")
        .hasMessageNotContainingAny("shop", "globex", id);
    assertThatThrownBy(() -> sim.services().create(on("w1", "web").withPort(8080, 80)))
        .hasMessageContaining("in use by service 'globex/shop'");
    assertThatThrownBy(() -> globex.services().create(on("w1", "web").withPort(8080, 80)))
        .hasMessageContaining("in use by service 'shop'");

    globex.services().remove("shop");
    run(acme, on("w1", "web").withPort(8080, 80));
  }

  @Test
  void theIngressNetworkIsTheOperators() {
    assertThatThrownBy(() -> acme.networks().create(NetworkSpec.overlay("in").withIngress(true)))
        .hasMessageContaining("only the operator of the swarm can create the ingress network");
  }

  @Test
  void onlyTheOperatorPreemptsTasksOfAnotherScope() {
    run(globex, fillingW1("batch"));
    acme.services().create(fillingW1("greedy").withPriority(100));
    sim.pass(LONG);
    assertThat(task(acme, "greedy").state()).isEqualTo(TaskState.PENDING);
    acme.services().remove("greedy");
    Task victim = task(globex, "batch");

    run(sim.swarm, fillingW1("router").withPriority(10));

    assertThat(globex.tasks().get(victim.id().toString()).status().reason().toString())
        .contains("made room for a task of the operator")
        .doesNotContain("router");
  }

  private ServiceSpec fillingW1(String name) {
    Resources all = sim.nodes().get("w1").capacity();
    ServiceSpec spec = on("w1", name);
    return spec.withTask(spec.task().withResources(new ResourceRequirements(null, all, 0)));
  }

  @Test
  void explanationsJudgeTheRealNodesAndShowTheirOutline() {
    sim.nodes().update("w1", spec -> spec.withLabels(Map.of("disk", "ssd")));
    run(globex, fillingW1("batch"));
    ServiceSpec agent = ServiceSpec.of("agent", "agent:1").withConstraint("node.labels.disk==ssd");
    run(acme, agent.withMode(new ServiceMode.Global()));
    assertThat(acme.services().explain("agent").wanted()).isEqualTo(1);

    assertThat(acme.services().plan(fillingW1("web")).outcome().toString())
        .contains("w1 does not have")
        .doesNotContain("batch");
    acme.services().create(fillingW1("web"));
    sim.pass(LONG);

    assertThat(acme.tasks().explain("web.1").verdicts())
        .hasSize(3)
        .allMatch(Verdict.Refused.class::isInstance)
        .allMatch(verdict -> verdict.node().spec().labels().isEmpty());
  }

  @Test
  void theOperatorsDrainAccountsForTheTasksOfAllScopes() {
    for (Swarm scope : List.of(sim.swarm, acme, globex)) {
      run(scope, ServiceSpec.of("web", "web:1").withReplicas(3));
    }

    assertThat(sim.nodes().tasks("w1"))
        .extracting(Task::scope)
        .containsExactlyInAnyOrder("", "acme", "globex");
    assertThat(
            sim.nodes()
                .plan("w1", spec -> spec.withAvailability(Node.Availability.DRAIN))
                .services())
        .extracting(MovePlan.ServiceMoves::service)
        .containsExactly("acme/web", "globex/web", "web");
    sim.nodes().update("w1", spec -> spec.withAvailability(Node.Availability.DRAIN));
    assertThat(sim.nodes().awaitDrained("w1", LONG)).isTrue();
    sim.nodes().update("w1", spec -> spec.withAvailability(Node.Availability.ACTIVE));
    sim.pass(LONG);
    assertThat(sim.swarm.rebalance().plan().moves().services())
        .extracting(MovePlan.ServiceMoves::service)
        .containsExactlyInAnyOrder("acme/web", "globex/web", "web");
  }
}
