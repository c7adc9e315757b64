package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.ConfigReference;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ScopeQuota.Resource;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the restricted profile treats policies and budgets. */
class ScopePolicyTest {
  private static final ServiceSpec WEB = ServiceSpec.of("web", "nginx");

  private final VirtualTime time = new VirtualTime(1);
  private final Swarm root =
      Swarm.builder()
          .time(time)
          .workers(2)
          .network(false)
          .runtime(
              (node, _, loop) -> listeningOn8443(SimulatedRuntime.instant(loop, time.newChance())))
          .admission(Admission.restricted().exceptDefaultScope().onAnyRuntime())
          .start();
  private final Swarm acme = root.scopes().create("acme", ScopeQuota.NONE);

  private static SimulatedRuntime listeningOn8443(SimulatedRuntime runtime) {
    runtime.describeAs(runtime.describe().withReservedPorts(List.of(8443, 30_000)));
    return runtime;
  }

  @AfterEach
  void close() {
    root.close();
  }

  @ParameterizedTest
  @CsvSource({
    "nginx, nginx:1, true",
    "nginx, docker.io/library/nginx, true",
    "nginx, nginx-evil, false",
    "nginx, evil/nginx, false",
    "nginx:1, nginx:12, false",
    "docker.io/*, team/app, true",
    "docker.io/*, example.com/app, false",
    "docker.io/*, Registry/app, false",
    "Registry/*, Registry/app, true",
    "example.com, example.com:5000/app, false",
    "example.com/*, example.com/team/app:1, true",
    "example.com/*, example.com.evil.test/app, false",
    "example.com/*, docker.io/example.com/app, false",
    "example.com/team/*, example.com/teamster/app, false",
    "*, any/thing, true"
  })
  void onlyAllowedImagesAreAdmitted(String pattern, String image, boolean allowed) {
    root.scopes().setPolicy("acme", ScopePolicy.NONE.withImages(pattern));
    if (allowed) {
      assertThat(acme.services().create(WEB.withImage(image)).name()).isEqualTo("web");
    } else {
      assertThatThrownBy(() -> acme.services().create(WEB.withImage(image)))
          .hasMessageContainingAll("'" + image, "an image of " + pattern);
    }
  }

  @Test
  void aScopeInheritsThePartsThatItDoesNotSet() {
    root.update(
        root.view().cluster().meta().version(),
        root.view()
            .cluster()
            .spec()
            .withScopePolicy(ScopePolicy.NONE.withPorts("9000").withConstraints("node.labels.*")));
    root.scopes().setPolicy("acme", ScopePolicy.NONE.withPorts("80", "8000-8999"));

    acme.services().create(WEB.withPort(80, 80).withConstraint("node.labels.zone==a"));

    for (int port : List.of(9000, 8443)) {
      assertThatThrownBy(() -> acme.services().apply(WEB.withPort(port, 80)))
          .hasMessageContainingAll("'" + port + "'", "80, 8000-8999");
    }
    for (String constraint : List.of("node.role == manager", "node.labels.swarm4j.pool==a")) {
      assertThatThrownBy(() -> acme.services().apply(WEB.withConstraint(constraint)))
          .hasMessageContaining("'" + constraint + "'");
    }
  }

  @Test
  void tasksRunOnThePolicysNodesAndFollowANewOneAtTheirNextUpdate() {
    root.scopes().setPolicy("acme", ScopePolicy.NONE.withNodes("node.hostname==w1"));
    acme.services().create(WEB.withReplicas(3));
    assertThat(hosts()).containsOnly("w1");

    root.scopes().setPolicy("acme", ScopePolicy.NONE.withNodes("node.hostname==w2"));
    acme.services().scale("web", 4);
    assertThat(hosts()).containsOnly("w2");
  }

  private List<String> hosts() {
    assertThat(acme.services().await("web", Duration.ofMinutes(5)).isConverged()).isTrue();
    return acme.view().tasks().stream()
        .filter(Task::isDesiredAlive)
        .map(task -> root.view().node(task.nodeId()).hostname())
        .toList();
  }

  @Test
  void aFreePortIsNoneOnWhichANodeListens() {
    acme.services().create(WEB.withPort(0, 80));

    assertThat(hosts()).hasSize(1);
    assertThat(acme.services().get("web").endpoint().ports())
        .extracting(PortSpec::published)
        .containsExactly(30_001);
  }

  @Test
  void templateCountsTowardsTheSizeLimitWithItsExpandedSize() {
    acme.secrets().create(SecretSpec.of("key", "x".repeat(100_000)));
    Payload text = Payload.of("{{secret \"key\"}}".repeat(30));
    acme.configs().create(new ConfigSpec("many", Map.of(), text, true));
    ServiceSpec web = WEB.withSecret("key").withReplicas(2);
    acme.services()
        .create(
            web.withTask(
                web.task()
                    .withContainer(
                        web.task().container().withConfigs(List.of(ConfigReference.of("many"))))));

    assertThatThrownBy(() -> acme.services().scale("web", 10))
        .hasMessageContainingAll("16 MiB", "copies");
  }

  @Test
  void refusalQuotesTheValuesThatTheTenantWrote() {
    String text =
        "services: {web: {image: a, logging: {driver: syslog}, ulimits: {nproc: 7}, networks: [host]}}\nnetworks: {host: {external: true}}";
    assertThatThrownBy(() -> acme.stacks().deployText(text, ComposeOptions.of("shop")))
        .hasMessageContainingAll("'syslog'", "'nproc 7 7'", "'host'");
  }

  @Test
  void historyCountsAndAScopeAtItsBudgetCanStillShrink() {
    root.scopes().update("acme", ScopeQuota.NONE.with(Resource.STORED_BYTES, 250_000));
    acme.services().create(WEB.withReplicas(2).withEnv("A", "a".repeat(100_000)));
    acme.services().update("web", spec -> spec.withEnv("A", "b".repeat(100_000)));

    List<Runnable> growing =
        List.of(
            () -> acme.services().update("web", spec -> spec.withEnv("A", "c".repeat(100_000))),
            () -> acme.configs().create(ConfigSpec.of("c", "x".repeat(60_000))),
            () -> acme.secrets().create(SecretSpec.of("s", "x".repeat(60_000))),
            () -> acme.records("note", Records.Codec.TEXT).put("n", "x".repeat(60_000)));
    growing.forEach(each ->
        assertThatThrownBy(each::run)
            .hasMessageContainingAll("stored-bytes", "budget of scope acme"));

    acme.services().scale("web", 0);
    acme.services().remove("web");
    assertThat(acme.await(view -> view.services().isEmpty(), Duration.ofMinutes(1))).isTrue();
    assertThat(acme.configs().create(ConfigSpec.of("c", "x".repeat(60_000)))).isNotNull();
  }

  @Test
  void copiesForTasksCountAgainstTheDefaultBudget() {
    acme.secrets().create(SecretSpec.of("key", "x".repeat(500_000)));
    acme.services().create(WEB.withSecret("key").withReplicas(2));

    assertThatThrownBy(() -> acme.services().scale("web", 100))
        .hasMessageContainingAll("16 MiB", "copies");
  }
}
