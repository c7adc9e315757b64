package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Dependency;
import io.swarm4j.model.Dependency.DependencyCondition;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DependenciesWithoutANodeTest {
  private static final Duration A_WHILE = Duration.ofMinutes(1);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTaskThatWaitsForANodeAndForAServiceRunsOnceItHasBoth(boolean serviceFirst) {
    try (SimSwarm sim = SimSwarm.workers(2)) {
      sim.nodes().availability("w1", Availability.PAUSE);
      sim.nodes().availability("w2", Availability.PAUSE);
      sim.services().create(ServiceSpec.of("db", "postgres").withConstraint("node.hostname==w2"));
      sim.services().create(web());
      sim.pass(A_WHILE);
      Runnable service = () -> sim.nodes().availability("w2", Availability.ACTIVE);
      Runnable node = () -> sim.nodes().availability("w1", Availability.ACTIVE);

      (serviceFirst ? service : node).run();
      sim.pass(A_WHILE);
      assertThat(sim.running("web")).isEmpty();

      (serviceFirst ? node : service).run();
      sim.pass(A_WHILE);
      assertThat(sim.running("web")).hasSize(1);
    }
  }

  @Test
  void waitingTaskKeptOnALostNodeCausesNoFurtherCommits() {
    try (SimSwarm sim = SimSwarm.workers(2)) {
      sim.services().create(ServiceSpec.of("db", "postgres").withConstraint("node.hostname==none"));
      sim.services().create(web().withDisconnect(new DisconnectPolicy.Keep()));
      sim.pass(A_WHILE);
      sim.nodes().halt("w1");
      sim.pass(A_WHILE);
      long revision = sim.swarm.view().revision();

      sim.pass(A_WHILE);

      assertThat(sim.swarm.view().revision()).isEqualTo(revision);
    }
  }

  @Test
  void updateWaitingForADependencyIsExplainedAsAWaitAndNotAsAnOutage() {
    try (SimSwarm sim = SimSwarm.workers(2)) {
      sim.services().create(ServiceSpec.of("db", "postgres").withConstraint("node.hostname==w2"));
      sim.services().create(web());
      sim.converged("web");
      sim.nodes().halt("w2");
      sim.pass(A_WHILE);

      sim.services().update("web", spec -> spec.withImage("nginx:2"));
      sim.pass(A_WHILE);

      assertThat(sim.running("web")).hasSize(1);
      assertThat(sim.services().explain("web").toString())
          .startsWith("web: 0 of 1 running the current spec")
          .contains("waiting until service db is healthy");
    }
  }

  private static ServiceSpec web() {
    ServiceSpec web = ServiceSpec.of("web", "nginx").withConstraint("node.hostname==w1");
    Dependency db = new Dependency("db", DependencyCondition.HEALTHY, false);
    return web.withTask(web.task().withDependsOn(List.of(db)));
  }
}
