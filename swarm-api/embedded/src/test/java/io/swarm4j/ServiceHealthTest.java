package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ServiceSpec;
import org.junit.jupiter.api.Test;

class ServiceHealthTest {

  @Test
  void tasksOfAnEarlierSpecAreReadyButDoNotCompleteTheService() {
    try (SimSwarm sim = SimSwarm.workers(1)) {
      sim.services().create(ServiceSpec.of("web", "web:1").withReplicas(2));
      sim.converged("web");
      assertThat(sim.services().health("web").isComplete()).isTrue();

      sim.services()
          .update("web", spec -> spec.withImage("web:2").withConstraint("node.labels.disk==ssd"));

      ServiceHealth waiting = sim.services().health("web");
      assertThat(waiting.ready()).isEqualTo(2);
      assertThat(waiting.outdated()).isEqualTo(2);
      assertThat(waiting.isComplete()).isFalse();
    }
  }
}
