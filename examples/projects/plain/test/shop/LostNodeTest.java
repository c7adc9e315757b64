package shop;

import io.swarm4j.Swarm;
import io.swarm4j.junit.SwarmTest;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;

class LostNodeTest {
  @SwarmTest(managers = 3, workers = 2)
  void serviceConvergesAgainAfterANodeIsHalted(Swarm swarm) {
    swarm.services().create(ServiceSpec.of("web", "web:1").withReplicas(5)); // one on each node
    swarm.services().awaitConverged("web", Duration.ofSeconds(30));
    swarm.nodes().halt("w1");
    swarm.services().awaitConverged("web", Duration.ofMinutes(1));
  }
}
