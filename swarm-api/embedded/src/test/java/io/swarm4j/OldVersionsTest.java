package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ConfigReference;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which versions of a secret or config a new version deletes. */
class OldVersionsTest {
  @AutoClose private final SimSwarm sim = SimSwarm.workers(1);

  private static void addVersions(Swarm swarm, int first, int last) {
    IntStream.rangeClosed(first, last)
        .forEach(n -> swarm.configs().apply(ConfigSpec.of("routes", "text " + n)));
  }

  private static List<Integer> versions(Swarm swarm) {
    return swarm.configs().list().stream().map(each -> each.which().version()).sorted().toList();
  }

  private static ServiceSpec user(String reference, ChangePolicy policy) {
    return ServiceSpec.of("web", "web")
        .withConfig(new ConfigReference(reference, FileTarget.of("/routes"), policy));
  }

  @Test
  void onlyTheNewestTenUnusedVersionsStay() {
    addVersions(sim.swarm, 1, 25);
    for (int n = 1; n <= 25; n++) {
      SecretSpec secret = SecretSpec.of("pass", "text " + n);
      sim.swarm.transact("change-" + n, tx -> tx.apply(secret));
    }

    assertThat(versions(sim.swarm)).containsExactly(16, 17, 18, 19, 20, 21, 22, 23, 24, 25);
    assertThat(sim.swarm.secrets().list()).hasSize(10);
  }

  @Test
  void aVersionOfAnEarlierSpecStaysForARollback() {
    addVersions(sim.swarm, 1, 2);
    sim.services().create(user("routes@1", ChangePolicy.RESTART));
    sim.services().apply(user("routes@2", ChangePolicy.RESTART));
    sim.converged("web");

    addVersions(sim.swarm, 3, 25);

    assertThat(versions(sim.swarm)).hasSize(12).startsWith(1, 2, 16);
    sim.services().rollback("web");
    sim.converged("web");
  }

  @Test
  void theVersionOfARunningTaskStaysUntilTheTaskHasEnded() {
    addVersions(sim.swarm, 1, 1);
    sim.services().create(user("routes", ChangePolicy.NONE));
    sim.converged("web");

    addVersions(sim.swarm, 2, 25);
    assertThat(versions(sim.swarm)).hasSize(11).startsWith(1, 16);

    sim.crash(sim.running("web").getFirst(), 1);
    sim.converged("web");
    addVersions(sim.swarm, 26, 26);
    assertThat(versions(sim.swarm)).hasSize(10).startsWith(17);
  }

  @ParameterizedTest
  @CsvSource({"CONFIGS, 3", "STORED_BYTES, 350000"})
  void aFullQuotaDisplacesTheOldestUnusedVersions(ScopeQuota.Resource resource, long limit) {
    Swarm acme = sim.swarm.scopes().create("acme", ScopeQuota.NONE.with(resource, limit));

    for (int n = 1; n <= 8; n++) {
      acme.configs().apply(ConfigSpec.of("routes", "#".repeat(100_000) + n));
    }

    assertThat(versions(acme)).containsExactly(6, 7, 8);
  }

  @Test
  void aRefusedVersionDeletesNothing() {
    Swarm acme =
        sim.swarm
            .scopes()
            .create("acme", ScopeQuota.NONE.with(ScopeQuota.Resource.STORED_BYTES, 50_000));
    addVersions(acme, 1, 4);

    assertThatThrownBy(() -> acme.configs().apply(ConfigSpec.of("routes", "#".repeat(100_000))))
        .hasMessageContaining("quota");

    assertThat(versions(acme)).containsExactly(1, 2, 3, 4);
  }

  @Test
  void aFullQuotaRefusesAVersionIfTheOthersAreUsed() {
    Swarm acme =
        sim.swarm.scopes().create("acme", ScopeQuota.NONE.with(ScopeQuota.Resource.CONFIGS, 1));
    addVersions(acme, 1, 1);
    acme.services().create(user("routes@1", ChangePolicy.RESTART));

    assertThatThrownBy(() -> addVersions(acme, 2, 2)).hasMessageContaining("'2 configs'");
  }

  @Test
  void aNewVersionDeletesNoVersionOfAnotherNameOrScope() {
    Swarm acme =
        sim.swarm.scopes().create("acme", ScopeQuota.NONE.with(ScopeQuota.Resource.CONFIGS, 3));
    addVersions(sim.swarm, 1, 3);
    acme.configs().apply(ConfigSpec.of("other", "one"));
    acme.configs().apply(ConfigSpec.of("other", "two"));

    addVersions(acme, 1, 5);

    assertThat(versions(acme)).containsExactly(1, 2, 5);
    assertThat(versions(sim.swarm)).containsExactly(1, 2, 3);
  }
}
