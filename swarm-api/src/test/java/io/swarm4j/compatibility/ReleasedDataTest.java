package io.swarm4j.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.TaskState;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.SwarmNodeBuilder;
import io.swarm4j.store.View;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the data directories of released versions open without losing any data. */
@ParameterizedClass
@MethodSource("io.swarm4j.compatibility.Released#sinceLevel1")
@Tag("slow")
class ReleasedDataTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final JvmImage IDLE = task -> task.awaitStop();

  @Parameter Released released;
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void embeddedSwarmRunsOnTheDataOfAReleasedVersion(int managers) throws Exception {
    released.unpack("embedded-" + managers, directory);
    try (Swarm swarm =
        Swarm.builder()
            .managers(managers)
            .workers(1)
            .dataDirectory(directory)
            .image("web", IDLE)
            .image("job", task -> {})
            .start()) {
      Service web = swarm.services().get("web");
      assertThat(web.spec().labels()).isEqualTo(Map.of("é", "ü"));
      assertThat(web.spec().endpoint().ports().get(0).target()).isEqualTo(7000);
      assertThat(web.previousSpec().mode()).isEqualTo(new ServiceMode.Replicated(4));
      assertRuns(swarm, web);
      assertThat(swarm.services().get("report").job().runs()).isNotEmpty();
      // The value "s3cret-ü" has 9 bytes.
      assertThat(swarm.secrets().get("pass").spec().data().size()).isEqualTo(9);
      assertThat(swarm.configs().get("conf").spec().data().bytes())
          .isEqualTo("a=b".getBytes(UTF_8));
      assertThat(swarm.networks().get("back").spec().driver()).isEqualTo("overlay");
      assertThat(swarm.nodes().list()).hasSize(managers + 1);
      assertThat(swarm.view().cluster().featureLevel()).isEqualTo(FeatureLevel.OLDEST);
      assertThat(swarm.finishUpgrade().featureLevel()).isEqualTo(FeatureLevel.LATEST);
      assertThat(swarm.nodes().get("w1").spec().labels()).isEqualTo(Map.of("zone", "a"));
    }
  }

  @Test
  void managerAndWorkerNodesRunOnTheDataOfAReleasedVersion() throws Exception {
    released.unpack("node", directory);
    Path first = onAnyPort(directory.resolve("m1"));
    try (SwarmNode manager = node(first, "m1").start()) {
      Path second = onAnyPort(directory.resolve("w1"));
      replace(second.resolve("node.properties"), "managers=.*", "managers=" + manager.address());
      try (SwarmNode worker = node(second, "w1").start()) {
        assertThat(worker.isMember()).isTrue();
        assertThat(
                manager
                    .swarm()
                    .await(
                        view ->
                            view.nodes().stream()
                                    .filter(node -> node.status().state() == NodeState.READY)
                                    .count()
                                == 2,
                        LIMIT))
            .as("both nodes are ready")
            .isTrue();
        assertHasEverything(manager, true);
      }
    }
  }

  @Test
  void lockedManagerOfAReleasedVersionUnlocksWithItsKey() throws Exception {
    released.unpack("locked", directory);
    onAnyPort(directory);
    try (SwarmNode manager = node(directory, "m1").start()) {
      assertThat(manager.isLocked()).isTrue();
      manager.unlock(released.property("unlockKey"));
      assertThat(manager.unlockKey()).contains(released.property("unlockKey"));
      assertHasEverything(manager, false);
    }
  }

  @Test
  void aBackupIsRestored() throws Exception {
    Path backup = directory.resolve("backup");
    Files.copy(released.open("backup"), backup);
    try (SwarmNode manager =
        node(directory.resolve("m1"), "m1").restore(backup, released.property("backupKey"))) {
      assertHasEverything(manager, false);
    }
  }

  private static SwarmNodeBuilder node(Path directory, String name) {
    return SwarmNode.builder(directory)
        .hostname(name)
        .listen("127.0.0.1:0")
        .images(JvmImages.builder().image("swarm4j/customer", IDLE).build());
  }

  /**
   * Makes the node listen on any free port, because its stored ports may be in use on this machine.
   */
  private static Path onAnyPort(Path node) throws IOException {
    replace(node.resolve("places.properties"), "listen=.+", "listen=127.0.0.1:0");
    replace(node.resolve("node.properties"), "raft=.*", "raft=");
    return node;
  }

  private static void replace(Path file, String line, String with) throws IOException {
    Files.writeString(file, Released.editableText(file).replaceAll(line, with));
  }

  private void assertHasEverything(SwarmNode manager, boolean workerRuns) throws IOException {
    Swarm swarm = manager.swarm();
    assertThat(swarm.await(ReleasedDataTest::isRead, LIMIT)).as("the log is read").isTrue();
    assertThat(swarm.view().cluster().featureLevel()).isEqualTo(FeatureLevel.OLDEST);
    Service web = swarm.services().get("web");
    assertThat(web.spec().labels()).isEqualTo(Map.of("team", "é"));
    assertThat(web.spec().effectiveUpdate().parallelism()).isEqualTo(2);
    assertThat(web.spec().endpoint().ports().get(0).published()).isEqualTo(18080);
    assertThat(web.specVersion()).isEqualTo(2);
    assertThat(web.previousSpec()).isNotNull();
    assertThat(web.spec().task().container().secrets()).hasSize(1);
    assertThat(web.spec().task().container().configs()).hasSize(1);
    assertThat(swarm.services().get("everywhere").spec().mode().isGlobal()).isTrue();
    assertThat(swarm.secrets().get("pass").spec().data().size()).isPositive();
    assertThat(swarm.configs().get("conf").spec().data().size()).isPositive();
    assertThat(swarm.networks().get("back").spec().labels()).isEqualTo(Map.of("net", "1"));
    Map<String, Node> nodes =
        swarm.nodes().list().stream().collect(Collectors.toMap(Node::hostname, node -> node));
    assertThat(nodes).containsOnlyKeys("m1", "w1");
    assertThat(nodes.get("w1").spec().labels()).isEqualTo(Map.of("zone", "a"));
    if (!workerRuns) {
      // Saves the half minute after which the manager would give up the absent worker's tasks.
      swarm.nodes().remove("w1", true);
    }
    assertRuns(swarm, web);
    assertThat(manager.joinToken(NodeRole.WORKER)).startsWith("SWMTKN-1-");
  }

  /**
   * Checks whether the view contains the last changes of the stored log. A manager already exposes
   * its state while it is still replaying the log.
   */
  private static boolean isRead(View view) {
    Service web = view.serviceNamed("web");
    return web != null
        && web.specVersion() == 2
        && view.serviceNamed("everywhere") != null
        && view.nodes().stream().anyMatch(node -> !node.spec().labels().isEmpty());
  }

  private static void assertRuns(Swarm swarm, Service service) {
    boolean runs =
        swarm.await(
            view ->
                view.tasks().stream()
                        .filter(task -> task.serviceId().equals(service.id()))
                        .filter(task -> task.desiredState() == TaskState.RUNNING)
                        .filter(task -> task.state() == TaskState.RUNNING)
                        .count()
                    == 3,
            LIMIT);
    assertThat(runs).as("three tasks run: " + swarm.view().tasks()).isTrue();
  }
}
