package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ConfigReference;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that templates count against a scope's byte quota in every field and for every branch. */
class TemplateBudgetTest {
  private static final ServiceSpec WEB = ServiceSpec.of("web", "nginx").withReplicas(2);
  private static final Mount DATA = Mount.volume("data", "/data");
  private static final String SHORT = "{{if eq .Task.Slot `1`}}primary{{else}}replica{{end}}";
  private static final String LONG =
      "a{{if ne .Task.ID `1`}}" + "{{printf `%9999s` `x`}}".repeat(20) + "{{end}}";

  private final VirtualTime time = new VirtualTime(1);
  private final Swarm root =
      Swarm.builder()
          .time(time)
          .network(false)
          .runtime((node, _, loop) -> SimulatedRuntime.instant(loop, time.newChance()))
          .start();
  private final Swarm acme =
      root.scopes().create("acme", ScopeQuota.NONE.with(ScopeQuota.Resource.STORED_BYTES, 100_000));

  enum Place {
    VARIABLE,
    UPDATED_VARIABLE,
    HOST_NAME,
    MOUNT_SOURCE,
    MOUNT_TARGET,
    MOUNT_LABEL,
    MOUNT_OPTION,
    CONFIG,
    SECRET,
    NEW_CONFIG_VERSION,
    NEW_SECRET_VERSION,
    DEFAULT_PARAMETER
  }

  @AfterEach
  void close() {
    root.close();
  }

  @ParameterizedTest
  @EnumSource
  void aBranchThatOnlyRealTasksTakeCounts(Place place) {
    assertThatThrownBy(() -> put(acme, place, LONG))
        .hasMessageContainingAll("stored-bytes", "budget of scope acme", "templates", "shorten");
  }

  @ParameterizedTest
  @EnumSource
  void shortBranchesFit(Place place) {
    put(acme, place, SHORT);
    assertThat(acme.services().list()).hasSize(1);
  }

  @Test
  void aScopeWithoutABudgetRunsLongTemplates() {
    Swarm free = root.scopes().create("free", ScopeQuota.NONE);
    put(free, Place.CONFIG, LONG);
    assertThat(free.services().await("web", Duration.ofMinutes(1)).isConverged()).isTrue();
  }

  @Test
  void aParameterOfARunCountsAsLiteralText() {
    acme.services().create(job(""));

    assertThat(acme.jobs().run("web", Map.of("A", LONG)).isActive()).isTrue();
  }

  @Test
  void aPlainParameterCountsAsOftenAsATemplateRepeatsIt() {
    acme.services().create(job("").withEnv("B", "{{env `A`}}".repeat(200)));

    assertThatThrownBy(() -> acme.jobs().run("web", Map.of("A", "x".repeat(1000))))
        .hasMessageContaining("stored-bytes");
    assertThat(acme.jobs().run("web", Map.of("A", "x"))).isNotNull();
  }

  private static void put(Swarm scope, Place place, String text) {
    Services services = scope.services();
    ConfigSpec config = new ConfigSpec("file", Map.of(), Payload.of(text), true);
    SecretSpec secret = new SecretSpec("file", Map.of(), Payload.of(text), true);
    switch (place) {
      case VARIABLE -> services.create(WEB.withEnv("A", text));
      case UPDATED_VARIABLE -> {
        services.create(WEB);
        services.update("web", spec -> spec.withEnv("A", text));
      }
      case HOST_NAME -> services.create(with(container -> container.withHostname(text)));
      case MOUNT_SOURCE -> services.create(mounting(Mount.bind("/" + text, "/data")));
      case MOUNT_TARGET -> services.create(mounting(DATA.withTarget("/" + text)));
      case MOUNT_LABEL -> services.create(mounting(DATA.withLabels(Map.of("a", text))));
      case MOUNT_OPTION ->
          services.create(mounting(DATA.withDriver("local").withDriverOptions(Map.of("o", text))));
      case CONFIG -> {
        scope.configs().create(config);
        services.create(
            with(container -> container.withConfigs(List.of(ConfigReference.of("file")))));
      }
      case SECRET -> {
        scope.secrets().create(secret);
        services.create(WEB.withSecret("file"));
      }
      case NEW_CONFIG_VERSION -> {
        put(scope, Place.CONFIG, "a");
        var _ = scope.configs().rotate(config, Duration.ofSeconds(1));
      }
      case NEW_SECRET_VERSION -> {
        put(scope, Place.SECRET, "a");
        var _ = scope.secrets().rotate(secret, Duration.ofSeconds(1));
      }
      case DEFAULT_PARAMETER -> services.create(job(text));
    }
  }

  private static ServiceSpec job(String parameter) {
    return WEB.withMode(new ServiceMode.ReplicatedJob(1, 1))
        .withJob(JobPolicy.builder().onRequest(true).parameters(Map.of("A", parameter)).build());
  }

  private static ServiceSpec mounting(Mount mount) {
    return with(container -> container.withMounts(List.of(mount)));
  }

  private static ServiceSpec with(UnaryOperator<ContainerSpec> change) {
    return WEB.withTask(WEB.task().withContainer(change.apply(WEB.task().container())));
  }
}
