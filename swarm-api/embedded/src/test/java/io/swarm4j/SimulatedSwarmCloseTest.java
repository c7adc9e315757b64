package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ServiceSpec;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

class SimulatedSwarmCloseTest {
  @Test
  void closingEndsTheThreadsOfAdmissionHooks() {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    try (SimulatedSwarm sim =
        SimulatedSwarm.builder()
            .managers(1)
            .workers(0)
            .admission(request -> threads.add(Thread.currentThread()))
            .start()) {
      sim.swarm().services().create(ServiceSpec.of("web", "web"));
    }

    assertThat(threads).isNotEmpty().noneMatch(Thread::isAlive);
  }
}
