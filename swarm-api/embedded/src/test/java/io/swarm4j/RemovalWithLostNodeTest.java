package io.swarm4j;

import static io.swarm4j.SimSwarm.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a removed service releases its resources even if it has tasks on a node that is down.
 */
class RemovalWithLostNodeTest {
  private final SimSwarm sim = SimSwarm.workers(2);
  private ServiceSpec web;

  @BeforeEach
  void aTaskOnEachNodeOfWhichOneFallsSilent() {
    sim.swarm.networks().create(NetworkSpecBuilder.builder().name("back").build());
    web = ServiceSpec.of("web", "nginx").withReplicas(3).withPort(8080, 80);
    web = web.withTask(web.task().withNetworks(List.of(NetworkAttachmentSpec.of("back"))));
    sim.services().create(web);
    sim.converged("web");
    sim.nodes().halt("w1");
  }

  @AfterEach
  void close() {
    sim.close();
  }

  @ParameterizedTest(name = "{0} s after the loss")
  @ValueSource(ints = {0, 60})
  void portOfARemovedServiceCanBeReusedWhileANodeIsLost(int seconds) {
    sim.pass(Duration.ofSeconds(seconds));

    sim.services().remove("web");
    sim.services().create(web);

    sim.pass(LONG);
    assertThat(sim.running("web")).hasSize(3);
    assertThat(sim.swarm.view().services()).hasSize(1);
  }

  @ParameterizedTest(name = "{0} s after the loss")
  @ValueSource(ints = {0, 60})
  void networkOfARemovedServiceCanBeRemovedWhileANodeIsLost(int seconds) {
    sim.pass(Duration.ofSeconds(seconds));

    sim.services().remove("web");
    CompletableFuture<?> removal = sim.swarm.networks().removeAsync("back").toCompletableFuture();

    sim.pass(LONG);
    assertThat(removal).isCompleted();
    assertThat(sim.swarm.view().tasks()).isEmpty();
  }

  @Test
  void serviceScaledToZeroKeepsItsTaskOnTheLostNode() {
    sim.pass(LONG);

    sim.services().scale("web", 0);

    sim.pass(LONG);
    assertThat(sim.swarm.view().tasksOn(sim.nodes().get("w1").id())).hasSize(1);
  }
}
