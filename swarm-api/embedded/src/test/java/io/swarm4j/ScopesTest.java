package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.Affinity;
import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.sim.InjectedFault;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the lifecycle and the visibility of scopes. */
class ScopesTest {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private final SimulatedSwarm sim = SimulatedSwarm.builder().managers(3).workers(2).start();
  private final Swarm swarm = sim.swarm();
  private final Swarm acme = swarm.scopes().create("acme", ScopeQuota.NONE);
  private final Swarm globex = swarm.scopes().create("globex", ScopeQuota.NONE);

  @AfterEach
  void close() {
    sim.close();
  }

  private static Service run(Swarm in, ServiceSpec spec) {
    in.services().apply(spec);
    assertThat(in.services().await(spec.name(), LIMIT)).isInstanceOf(Convergence.Converged.class);
    return in.services().get(spec.name());
  }

  @Test
  void eachScopeHasItsOwnServiceOfAName() {
    Service ofOperator = run(swarm, ServiceSpec.of("web", "web:0"));
    Service ofAcme = run(acme, ServiceSpec.of("web", "web:1").withReplicas(2));
    Service ofGlobex = run(globex, ServiceSpec.of("web", "web:2").withReplicas(3));

    assertThat(swarm.services().list()).containsExactly(ofOperator);
    assertThat(acme.services().list()).containsExactly(ofAcme);
    assertThat(globex.services().list()).containsExactly(ofGlobex);
    assertThat(acme.tasks().list()).extracting(Task::scope).containsExactly("acme", "acme");
    assertThat(swarm.tasks().list()).hasSize(1);
    assertThat(swarm.view().tasks()).hasSize(6);
    assertThat(swarm.scopes().open("").view().services()).containsExactly(ofOperator);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "Acme", "a_b", "a.b", "-a", "a23456789012345678901234567890123"})
  void aBadNameIsRefused(String name) {
    assertThatThrownBy(() -> swarm.scopes().create(name, ScopeQuota.NONE))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("1 to 32 lower-case letters");
  }

  @Test
  void viewsOfDifferentScopesDoNotShareServicesOrReferences() {
    assertThat(acme.view().sharesServicesAndNetworksWith(acme.view())).isTrue();
    assertThat(acme.view().sharesServicesAndNetworksWith(globex.view())).isFalse();
    assertThat(acme.view().referencesOnly().sharesReferencesWith(acme.view())).isTrue();
    assertThat(acme.view().referencesOnly().sharesReferencesWith(globex.view())).isFalse();
  }

  @Test
  void aNameIsTakenOnce() {
    assertThatThrownBy(() -> swarm.scopes().create("acme", ScopeQuota.NONE))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("scope acme already exists");
    assertThat(swarm.scopes().list()).extracting(Scope::name).containsExactly("acme", "globex");
  }

  @Test
  void theApiOfARemovedScopeDoesNotOpenItsSuccessor() {
    run(acme, ServiceSpec.of("web", "web:1"));

    swarm.scopes().remove("acme");
    assertThat(swarm.await(view -> view.scopeNamed("acme") == null, LIMIT)).isTrue();
    assertThat(swarm.view().services()).isEmpty();
    run(swarm.scopes().create("acme", ScopeQuota.NONE), ServiceSpec.of("web", "web:2"));

    assertThatThrownBy(() -> acme.services().list()).isInstanceOf(NotFoundException.class);
    assertThatThrownBy(() -> acme.services().remove("web"))
        .isInstanceOf(NotFoundException.class)
        .hasMessage("scope acme was removed");
    assertThat(acme.knownView().services()).isEmpty();
  }

  private static final String SHOP =
      """
      services:
        db: {image: "db:1", volumes: ["data:/data"], stop_grace_period: 20s}
        web: {image: "web:1", ports: ["80"], depends_on: [db]}
      volumes: {data: {}}
      """;

  private static void deployShop(Swarm in) {
    in.secrets().create(SecretSpec.of("key", "hush"));
    in.configs().create(ConfigSpec.of("settings", "none"));
    in.stacks().deployText(SHOP, ComposeOptions.of("shop"));
    in.stacks().awaitConverged("shop", LIMIT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"nothing", "the leader is lost", "a worker is lost"})
  void removingAScopeRemovesAllThatItHasAndNothingElse(String meanwhile) {
    deployShop(acme);
    deployShop(globex);

    swarm.scopes().remove("acme");
    switch (meanwhile) {
      case "the leader is lost" -> sim.faults().now(InjectedFault.leaderLoss());
      case "a worker is lost" -> sim.faults().now(InjectedFault.powerOff("w1"));
      default ->
          assertThatThrownBy(() -> swarm.scopes().create("acme", ScopeQuota.NONE))
              .hasMessageContaining("scope acme is still being removed");
    }

    assertThat(swarm.await(view -> view.scopeNamed("acme") == null, LIMIT)).isTrue();
    assertThat(swarm.view().objects()).extracting(StoreObject::scope).containsOnly("", "globex");
    assertThat(globex.stacks().list()).containsEntry("shop", 2);
    assertThat(globex.secrets().list()).hasSize(1);
    assertThat(globex.volumes().list()).isNotEmpty();
  }

  @Test
  void theSimulatorFindsNoFaultInTenantsThatUseTheSameNames() {
    SecretReference key =
        new SecretReference("key", SecretReference.of("key").file(), ChangePolicy.RESTART);
    for (Swarm scope : List.of(acme, globex, swarm)) {
      deployShop(scope);
      scope.secrets().addVersion(SecretSpec.of("key", "of " + scope.scope()));
      run(
          scope,
          ServiceSpec.of("api", "api:1").withSecret(key).withAffinity(Affinity.near("shop_db")));
    }

    acme.secrets().addVersion(SecretSpec.of("key", "newer"));
    sim.faults().random(Duration.ofMinutes(1), 3);
    sim.pass(Duration.ofMinutes(10));

    for (Swarm scope : List.of(acme, globex, swarm)) {
      scope.stacks().awaitConverged("shop", LIMIT);
    }
    sim.check();
  }

  @Test
  void aNewScopeOfTheSameNameHasNoPastOfTheOldOne() {
    Instant start = swarm.time().now();
    deployShop(acme);
    long then = swarm.view().revision();
    swarm.scopes().remove("acme");
    assertThat(swarm.await(view -> view.scopeNamed("acme") == null, LIMIT)).isTrue();
    sim.pass(Duration.ofSeconds(1));

    Swarm again = swarm.scopes().create("acme", ScopeQuota.NONE);
    List<StoreObject> replayed = new ArrayList<>();
    var _ = again.watch(then, all -> true, collecting(replayed));
    swarm.as("alice", () -> again.services().create(ServiceSpec.of("web", "web:2")));
    sim.pass(LIMIT);

    assertThat(again.history().during(start, Instant.MAX))
        .extracting(HistoryEntry::name)
        .containsOnly("web", "web.1");
    assertThat(again.history().ofService("web").get(0).actor()).isEqualTo("alice");
    assertThatThrownBy(() -> again.history().ofService("shop_db"))
        .isInstanceOf(NotFoundException.class);
    assertThatThrownBy(() -> again.history().at(then)).isInstanceOf(NotFoundException.class);
    assertThatThrownBy(() -> again.history().at(start)).isInstanceOf(NotFoundException.class);
    assertThat(again.history().at(again.history().firstRevision()).services()).isEmpty();
    assertThat(replayed)
        .filteredOn(Service.class::isInstance)
        .extracting(service -> ((Service) service).name())
        .containsOnly("web");
    assertThat(again.volumes().list()).isEmpty();
    assertThat(again.stacks().warnings()).isEmpty();
    assertThat(swarm.history().during(start, Instant.MAX))
        .extracting(HistoryEntry::name)
        .doesNotContain("shop_db", "web");
  }

  private static ChangeFeed.Listener collecting(List<StoreObject> objects) {
    return new ChangeFeed.Listener() {
      @Override
      public void changed(Commit commit, List<Change> changes) {
        changes.forEach(change -> objects.add(change.latest()));
      }

      @Override
      public void lost(long revision) {
        throw new AssertionError("lost after " + revision);
      }
    };
  }
}
