package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.NodeDescription.Images;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.sim.SimulatedRuntime;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests placement by image availability. Node m1 has no images, w1 has the image "orders", and w2
 * can pull any image.
 */
class ImagePlacementTest {
  private final SimSwarm sim = SimSwarm.workers(2);

  @BeforeEach
  void describe() {
    offer("m1", new Images(List.of(), false));
    offer("w1", new Images(List.of("orders"), false));
    offer("w2", new Images(List.of(), true));
  }

  @AfterEach
  void close() {
    sim.close();
  }

  private void offer(String node, @Nullable Images images) {
    SimulatedRuntime runtime = sim.runtimes.get(node);
    runtime.describeAs(runtime.describe().withImages(images));
    sim.pass(SimSwarm.LONG);
  }

  private static ServiceSpec spec(String mode, String image) {
    return ServiceSpec.of("app", image)
        .withMode(
            switch (mode) {
              case "replicated" -> new ServiceMode.Replicated(6);
              case "global" -> new ServiceMode.Global();
              case "job" -> new ServiceMode.ReplicatedJob(6, 6);
              default -> new ServiceMode.GlobalJob();
            });
  }

  /** Lets time pass, and returns every node to which a task was assigned. */
  private Set<String> tried() {
    sim.pass(SimSwarm.LONG);
    Set<String> hosts = new TreeSet<>();
    sim.services().tasks("app").forEach(task -> hosts.add(sim.host(task)));
    return hosts;
  }

  @ParameterizedTest
  @CsvSource({
    "replicated, orders, w1",
    "replicated, docker.io/library/orders:latest, w1",
    "replicated, orders:2, w2",
    "global, orders, w1",
    "global, redis, w2",
    "job, orders, w1",
    "job, redis, w2",
    "global job, orders, w1",
    "global job, redis, w2"
  })
  void aRegisteredImageComesBeforeOneThatIsPulled(String mode, String image, String host) {
    sim.services().create(spec(mode, image));

    assertThat(tried()).containsExactly(host);
    if (!mode.endsWith("job")) {
      assertThat(sim.converged("app").spec().name()).isEqualTo("app");
    }
  }

  @Test
  void aConstraintLeadsARegisteredNameToANodeThatPullsIt() {
    sim.services().create(spec("replicated", "orders").withConstraint("node.hostname!=w1"));

    assertThat(tried()).containsExactly("w2");
  }

  @Test
  void aNodeThatHasNotReportedItsImagesTakesEveryImage() {
    offer("m1", null);

    sim.services().create(spec("replicated", "orders"));

    assertThat(tried()).containsExactly("m1", "w1");
  }

  @Test
  void taskWaitsForANodeWithItsImageAndExplainsTheWait() {
    sim.nodes().availability("w1", Availability.DRAIN);
    sim.services().create(spec("replicated", "orders"));

    assertThat(tried()).containsExactly("");
    assertThat(sim.services().explain("app").toString())
        .contains("w1 is drained, image not available on 2 nodes");

    offer("m1", new Images(List.of("orders"), false));

    assertThat(sim.hosts("app")).containsExactly("m1");
  }

  @Test
  void waitingTasksArePulledOnceTheNodeWithTheirImageIsRemoved() {
    sim.nodes().availability("w1", Availability.DRAIN);
    sim.services().create(spec("replicated", "orders"));
    assertThat(tried()).containsExactly("");

    sim.nodes().remove("w1", true);

    assertThat(tried()).containsExactly("w2");
  }

  @Test
  void anUpdateMovesTasksToWhereTheNewImageIs() {
    sim.services().create(spec("replicated", "orders"));
    sim.converged("app");

    sim.services().update("app", spec -> spec.withImage("redis"));
    sim.converged("app");

    assertThat(sim.hosts("app")).containsExactly("w2");
  }

  @Test
  void aGlobalServiceFollowsItsNewImage() {
    sim.services().create(spec("global", "orders"));
    sim.converged("app");

    sim.services().update("app", spec -> spec.withImage("redis"));
    sim.converged("app");

    assertThat(sim.hosts("app")).containsExactly("w2");
  }

  @Test
  void aGlobalServiceComesToANodeThatGetsItsImageAndMovesNoRunningTask() {
    sim.services().create(spec("global", "redis"));
    sim.converged("app");
    Task pulled = sim.running("app").get(0);

    offer("m1", new Images(List.of("redis"), false));
    sim.converged("app");

    assertThat(sim.hosts("app")).containsExactly("m1", "w2");
    assertThat(sim.running("app")).extracting(Task::id).contains(pulled.id());
  }
}
