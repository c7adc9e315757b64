package io.swarm4j.server.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.model.Mount;
import io.swarm4j.model.ServiceSpec;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestartedWritersTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aRestartEndsTheWritersOfItsNodeAndAllWritersIfTheMajorityNeedsIt(int managers) {
    try (SimulatedSwarm sim = SimulatedSwarm.builder().managers(managers).workers(1).start()) {
      sim.swarm().services().create(ServiceSpec.of("web", "web").withReplicas(4));
      sim.swarm()
          .services()
          .create(
              ServiceSpec.of("db", "db")
                  .withMount(Mount.bind("/share", "/data"))
                  .withLabel("swarm4j.storage.single-writer", "/data")
                  .withConstraint("node.role==worker"));
      sim.awaitConverged("db");

      assertThat(lines(sim, "w1"))
          .singleElement()
          .asString()
          .contains("the restart stops")
          .endsWith(": db.1");
      assertThat(lines(sim, "m1"))
          .hasSize(managers < 3 ? 1 : 0)
          .allSatisfy(line -> assertThat(line).contains("no leader").endsWith(": db.1"));
    }
  }

  private static List<String> lines(SimulatedSwarm sim, String node) {
    return RestartedWriters.of(sim.swarm().view(), sim.swarm().nodes().get(node));
  }
}
