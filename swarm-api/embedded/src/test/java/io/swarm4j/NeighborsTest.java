package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests affinity rules during updates and drains. */
class NeighborsTest {
  private final SimSwarm sim = SimSwarm.workers(2);
  private final Services services = sim.services();

  @AfterEach
  void close() {
    sim.close();
  }

  @ParameterizedTest
  @EnumSource(UpdateOrder.class)
  void tasksThatStayApartAreUpdatedWhereEachNodeHasOne(UpdateOrder order) {
    services.create(
        ServiceSpec.of("web", "web:1")
            .withReplicas(3)
            .withUpdate(UpdatePolicy.DEFAULT.with(it -> it.order(order)))
            .withAffinity(Affinity.apart("web")));
    sim.converged("web");

    services.update("web", spec -> spec.withImage("web:2"));

    sim.converged("web");
    assertThat(sim.hosts("web")).hasSize(3);
    assertThat(services.get("web").updateStatus().message()).isEqualTo("update completed");
  }

  @Test
  void aNewRuleThatMustHoldMovesTheTasks() {
    services.create(ServiceSpec.of("db", "db"));
    sim.converged("db");
    services.create(ServiceSpec.of("web", "web").withReplicas(3));
    sim.converged("web");

    services.update("web", spec -> spec.withAffinity(Affinity.near("db")));

    sim.converged("web");
    assertThat(sim.hosts("web")).isEqualTo(sim.hosts("db"));
  }

  @Test
  void addingASoftAffinityMovesNoTask() {
    services.create(ServiceSpec.of("db", "db"));
    services.create(ServiceSpec.of("web", "web").withReplicas(3));
    sim.converged("web");
    var before = sim.running("web");

    services.update("web", spec -> spec.withAffinity(Affinity.near("db").wish(100)));

    sim.converged("web");
    sim.pass(Duration.ofMinutes(1));
    assertThat(sim.running("web")).isEqualTo(before);
  }

  @Test
  void servicesNearEachOtherLeaveADrainedNodeTogether() {
    services.create(ServiceSpec.of("db", "db"));
    services.create(ServiceSpec.of("web", "web").withReplicas(2).withAffinity(Affinity.near("db")));
    sim.converged("web");
    String home = sim.hosts("db").iterator().next();

    sim.nodes().availability(home, Availability.DRAIN);
    sim.pass(Duration.ofMinutes(1));

    assertThat(sim.running("web")).hasSize(2);
    assertThat(sim.hosts("web")).isEqualTo(sim.hosts("db")).doesNotContain(home);
  }

  @Test
  void planExplainsThatATaskWouldWaitForItsNeighbor() {
    ServicePlan plan =
        services.plan(ServiceSpec.of("web", "web").withAffinity(Affinity.near("db")));

    assertThat(plan.outcome())
        .isInstanceOfSatisfying(
            Convergence.TimedOut.class,
            stuck ->
                assertThat(stuck.problems())
                    .singleElement()
                    .extracting(Convergence.Problem::text)
                    .asString()
                    .contains("required neighbor missing on 3 nodes"));
  }
}
