package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ScopeRole;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ReleaseRoutesTest {
  @Test
  void aRouterLearnsTheNamesAndWeightsOfReleases() {
    try (TenantFixture swarm = new TenantFixture(builder -> builder)) {
      String router = swarm.token("router", "", ScopeRole.READ);
      TenantFixture.run(
          swarm.acme,
          ServiceSpec.of("web", "app")
              .withReplicas(2)
              .withLabels(Map.of("traefik.http.services.web.loadbalancer.server.port", "8080"))
              .withUpdate(UpdatePolicy.DEFAULT.withCanaries(1).withCanaryShare(10)));
      assertThat(swarm.get(router, "/swarm4j/releases").json())
          .hasToString("{\"acme/web\":{\"stable.web.acme.scopes\":100}}");

      swarm.acme.services().update("web", spec -> spec.withEnv("OWNER", "next"));
      assertThat(swarm.acme.services().await("web", TenantFixture.LIMIT).isHeld()).isTrue();

      assertThat(swarm.get(router, "/swarm4j/releases/traefik").json().toString())
          .contains(
              "\"web.acme\"",
              "stable.web.acme.scopes:8080\",\"weight\":90",
              "next.web.acme.scopes:8080\",\"weight\":10");
      assertThat(swarm.get(swarm.token("bob", "bolt", ScopeRole.READ), "/swarm4j/releases").json())
          .isEmpty();
    }
  }
}
