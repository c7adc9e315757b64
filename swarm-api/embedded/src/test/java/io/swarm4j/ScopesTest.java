package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The life of scopes, and who sees what of them. */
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
}
