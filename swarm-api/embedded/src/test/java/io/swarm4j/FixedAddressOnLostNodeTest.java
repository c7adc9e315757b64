package io.swarm4j;

import static io.swarm4j.SimSwarm.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FixedAddressOnLostNodeTest {

  @Test
  void theSuccessorNamesTheNodeAndRunsOnceThatIsRemoved(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("shop.yml"),
            """
            services:
              db:
                image: postgres
                networks: {back: {ipv4_address: 10.9.0.9}}
                deploy: {placement: {constraints: [node.role==worker]}}
            networks:
              back: {ipam: {config: [{subnet: 10.9.0.0/24}]}}
            """);
    try (SimSwarm sim = SimSwarm.workers(2)) {
      sim.swarm.stacks().deploy("shop", file);
      sim.converged("shop_db");
      String lost = sim.host(sim.running("shop_db").get(0));

      sim.nodes().halt(lost);
      sim.pass(LONG);
      assertThat(sim.services().explain("shop_db").toString())
          .contains("10.9.0.9 is held by a task on node " + lost + ", which is down; start that");

      sim.nodes().remove(lost, false);
      sim.pass(LONG);
      assertThat(sim.running("shop_db")).hasSize(1);
    }
  }
}
