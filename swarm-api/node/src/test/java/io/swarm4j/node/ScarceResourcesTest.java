package io.swarm4j.node;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.testing.ScarceThreads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a manager whose JVM lacks threads, or whose directory disappears. */
@Tag("slow")
@Timeout(180)
@Tag("jvms")
class ScarceResourcesTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir Path root;

  private final ScarceThreads time = new ScarceThreads();

  private SwarmNodeBuilder node() {
    return SwarmNode.builder(root.resolve("m0")).listen("127.0.0.1:0").time(time);
  }

  @Test
  void callsAndWatchesContinueAfterALackOfThreads() throws Exception {
    try (SwarmNode node = node().start()) {
      node.init();
      Swarm swarm = node.swarm();
      time.exhaust();
      CompletableFuture<Boolean> seen =
          swarm.awaitAsync(view -> view.services().size() == 2, PATIENCE).toCompletableFuture();
      CompletableFuture<Service> first = create(swarm, "first");
      CompletableFuture<Service> second = create(swarm, "second");
      TestCluster.await(() -> time.refused() > 10, time::refused);
      time.release();

      assertThat(first.get(60, SECONDS).name()).isEqualTo("first");
      assertThat(second.get(60, SECONDS).name()).isEqualTo("second");
      assertThat(seen.get(60, SECONDS)).isTrue();
      assertThat(create(swarm, "third").get(60, SECONDS).name()).isEqualTo("third");
      assertThat(node.failure()).isEmpty();
    }
  }

  private static CompletableFuture<Service> create(Swarm swarm, String name) {
    return swarm
        .services()
        .createAsync(ServiceSpec.of(name, "idle").withReplicas(0))
        .thenApply(created -> created)
        .toCompletableFuture();
  }

  @Test
  void taskIsStoppedDuringALackOfThreadsAndReplacedAfterIt() throws Exception {
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    CountDownLatch hookRan = new CountDownLatch(1);
    JvmImages images =
        JvmImages.builder()
            .image(
                "busy",
                task -> {
                  task.onStop(hookRan::countDown);
                  started.countDown();
                  try {
                    new CountDownLatch(1).await();
                  } finally {
                    interrupted.countDown();
                  }
                })
            .build();
    try (SwarmNode node = node().images(images).start()) {
      node.init();
      Swarm swarm = node.swarm();
      swarm.services().create(ServiceSpec.of("old", "busy"));
      assertThat(started.await(60, SECONDS)).isTrue();

      time.exhaust();
      swarm.services().removeAsync("old");
      swarm.services().createAsync(ServiceSpec.of("new", "busy"));
      assertThat(interrupted.await(60, SECONDS)).isTrue();
      time.release();

      assertThat(hookRan.await(60, SECONDS)).isTrue();
      TestCluster.await(
          () -> swarm.services().await("new", PATIENCE).isConverged(), node::troubles);
      assertThat(node.failure()).isEmpty();
    }
  }

  @Test
  void onlyManagerThatLosesItsDirectoryAsksForABackupAndNotForARestart() {
    try (TestCluster cluster = new TestCluster(root, 1)) {
      SwarmNode only = cluster.startAll().get(0);

      cluster.loseDisk(0);

      TestCluster.awaitTrouble(only, "the directory was deleted", "save it with a backup");
      assertThat(only.failure()).isEmpty();
      assertThat(only.isReady()).isFalse();
      assertThat(only.backup(root.resolve("backup"))).startsWith("SWMKEY");
    }
  }
}
