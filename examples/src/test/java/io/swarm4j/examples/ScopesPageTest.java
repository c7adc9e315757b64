package io.swarm4j.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ScopeQuota.Resource;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Runs the examples of docs/tenants.md. */
class ScopesPageTest {
  @Test
  void twoTenantsHaveAServiceOfOneName() {
    try (SimulatedSwarm sim = SimulatedSwarm.builder().start()) {
      Swarm swarm = sim.swarm();

      Swarm acme = swarm.scopes().create("acme", ScopeQuota.NONE.with(Resource.SERVICES, 20));
      Swarm globex = swarm.scopes().create("globex", ScopeQuota.NONE);
      acme.services().create(ServiceSpec.of("web", "nginx"));
      globex.services().create(ServiceSpec.of("web", "httpd")); // another service
      swarm.scopes().remove("globex");

      sim.pass(Duration.ofMinutes(1));
      assertThat(swarm.view().services())
          .extracting(Service::qualifiedName)
          .containsExactly("acme/web");
    }
  }
}
