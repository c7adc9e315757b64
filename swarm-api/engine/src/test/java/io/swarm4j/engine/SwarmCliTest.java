package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.testing.DockerCli;
import io.swarm4j.testing.Feature;
import io.swarm4j.testing.Polling;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests joining, leaving, locking and unlocking a swarm with the stock docker CLI. */
@Timeout(240)
@Tag("integration")
class SwarmCliTest {
  private static final ClusterSpec FAST =
      ClusterSpec.DEFAULT.withHeartbeatPeriod(Duration.ofMillis(500));

  @TempDir private Path folder;
  private final ArrayDeque<AutoCloseable> open = new ArrayDeque<>();

  @BeforeEach
  void requireCli() {
    DockerCli.requireInstalled();
  }

  @AfterEach
  void closeAll() throws Exception {
    while (!open.isEmpty()) {
      open.pop().close();
    }
  }

  private <T extends AutoCloseable> T own(T resource) {
    open.push(resource);
    return resource;
  }

  /**
   * A node with an Engine API endpoint. The node belongs to a swarm only if its data directory says
   * so.
   */
  private final class Machine {
    private final String name;
    private final String socket;
    private SwarmNode node;
    private EngineApi api;

    Machine(String name) {
      this.name = name;
      this.socket = folder.resolve(name + ".sock").toString();
      start();
    }

    void start() {
      node =
          own(
              SwarmNode.builder(folder.resolve(name))
                  .hostname(name)
                  .listen("127.0.0.1:0")
                  .cluster(FAST)
                  .images(JvmImages.builder().image("idle", task -> task.awaitStop()).build())
                  .start());
      api = own(EngineApi.of(NodeSeat.of(node)).unixSocket(Path.of(socket)).hostName(name).start());
    }

    void restart() {
      api.close();
      node.close();
      start();
    }

    DockerCli.Said docker(String... words) {
      return new DockerCli(DockerCli.installed().get(0), api.hosts().get(0), folder).run(words);
    }

    DockerCli.Said dockerWithInput(String input, String... words) {
      return new DockerCli(DockerCli.installed().get(0), api.hosts().get(0), folder)
          .runWithInput(input, words);
    }

    String info(String field) {
      return docker("info", "--format", "{{.Swarm." + field + "}}").ok();
    }

    /** Joins a swarm with the command that the manager's {@code join-token} prints. */
    DockerCli.Said joinBy(Machine manager, String role) {
      String command =
          manager.docker("swarm", "join-token", role).lines().stream()
              .filter(line -> line.startsWith("docker swarm join"))
              .findFirst()
              .orElseThrow();
      return docker(Stream.of(command.split(" ")).skip(1).toArray(String[]::new));
    }

    void awaitNode(String other, String state) {
      assertThat(
              node.swarm()
                  .await(
                      view ->
                          view.nodes().stream()
                              .anyMatch(each ->
                                  each.hostname().equals(other)
                                      && each.status().state().name().equals(state)),
                      Duration.ofSeconds(60)))
          .as("%s becomes %s", other, state)
          .isTrue();
    }
  }

  @Test
  @Feature({"C01", "C02", "C07", "C09", "C10", "C11", "C12", "C13", "C14", "C15", "C19", "D13"})
  void nodeCanJoinLeaveAndRejoin() {
    Machine manager = new Machine("m1");
    Machine worker = new Machine("w1");
    assertThat(manager.info("LocalNodeState")).isEqualTo("inactive");
    assertThat(manager.docker("swarm", "init").ok())
        .contains("is now a manager")
        .contains("docker swarm join --token SWMTKN-1-");

    String token = manager.docker("swarm", "join-token", "-q", "worker").ok();
    String managers = manager.docker("swarm", "join-token", "-q", "manager").ok();
    assertThat(managers).isNotEqualTo(token).startsWith(token.substring(0, 60));
    assertThat(worker.joinBy(manager, "worker").ok())
        .contains("This node joined a swarm as a worker.");
    manager.awaitNode("w1", "READY");

    String rotated = manager.docker("swarm", "join-token", "--rotate", "-q", "worker").ok();
    assertThat(rotated).isNotEqualTo(token);
    // Rotating the token does not affect nodes that have already joined.
    manager.awaitNode("w1", "READY");
    Machine late = new Machine("w2");
    assertThat(late.docker("swarm", "join", "--token", token, manager.node.address()).err())
        .contains("A valid join token is necessary");

    assertThat(worker.joinBy(manager, "worker").err()).contains("already part of a swarm");
    manager.docker("node", "rm", "--force", "w1").ok();
    assertThat(worker.joinBy(manager, "worker").err())
        .as("it has to leave first")
        .contains("already part of a swarm");
    assertThat(worker.docker("swarm", "leave").ok()).isEqualTo("Node left the swarm.");
    worker.joinBy(manager, "worker").ok();
    manager.awaitNode("w1", "READY");

    worker.docker("swarm", "leave").ok();
    manager.awaitNode("w1", "DOWN");
    manager.docker("node", "rm", "w1").ok();
    assertThat(manager.docker("node", "ls", "-q").lines()).hasSize(1);

    assertThat(manager.docker("swarm", "leave").err())
        .contains("Removing the last manager erases all current state of the swarm");
    assertThat(manager.docker("swarm", "leave", "--force").ok()).isEqualTo("Node left the swarm.");
    assertThat(manager.info("LocalNodeState")).isEqualTo("inactive");
  }

  @ParameterizedTest
  @CsvSource({"worker, drain", "worker, pause", "manager, drain"})
  void aNodeThatJoinsUnavailableGetsNoTaskUntilItIsActive(String role, String availability) {
    Machine manager = new Machine("m1");
    manager.docker("swarm", "init").ok();
    Swarm swarm = manager.node.swarm();
    swarm.services().create(ServiceSpec.of("agent", "idle").withMode(new ServiceMode.Global()));
    String token = manager.docker("swarm", "join-token", "-q", role).ok();
    String address = manager.node.address();

    Machine late = new Machine("late");
    late.docker("swarm", "join", "--availability", availability, "--token", token, address).ok();
    late.restart();
    // The stored node may still be ready from its former session. Its new registration would then
    // change its version between the CLI's read and update.
    Polling.until("the restarted node has registered", late.node::isReady);
    manager.awaitNode("late", "READY");

    assertThat(manager.docker("node", "inspect", "-f", "{{.Spec.Availability}}", "late").ok())
        .isEqualTo(availability);
    NodeId id = late.node.id();
    assertThat(swarm.view().tasksOn(id)).isEmpty();
    manager.docker("node", "update", "--availability", "active", "late").ok();
    assertThat(swarm.await(view -> !view.tasksOn(id).isEmpty(), Duration.ofSeconds(60))).isTrue();
  }

  @Test
  @Feature({"C08", "C16", "C20"})
  void aSecondManagerJoinsAndIsReachable() {
    Machine first = new Machine("m1");
    first.docker("swarm", "init").ok();
    Machine second = new Machine("m2");
    assertThat(second.joinBy(first, "manager").ok())
        .contains("This node joined a swarm as a manager.");
    first.awaitNode("m2", "READY");
    assertThat(
            second
                .node
                .swarm()
                .await(
                    view ->
                        view.nodes().stream()
                            .allMatch(each -> each.manager() != null && each.manager().reachable()),
                    Duration.ofSeconds(60)))
        .isTrue();

    assertThat(second.docker("node", "ls", "--format", "{{.Hostname}} {{.ManagerStatus}}").lines())
        .containsExactlyInAnyOrder("m1 Leader", "m2 Reachable");
    assertThat(first.node.swarm().nodes().list())
        .allSatisfy(node -> assertThat(node.description().trust()).isNotNull());
  }

  @Test
  void lockedManagerResumesOnlyWithTheUnlockKey() {
    Machine manager = new Machine("m1");
    String said = manager.docker("swarm", "init", "--autolock").ok();
    String key = manager.docker("swarm", "unlock-key", "-q").ok();
    assertThat(said).contains(key);
    awaitFiles(manager, true);

    manager.restart();
    assertThat(manager.info("LocalNodeState")).isEqualTo("locked");
    assertThat(manager.docker("node", "ls").err()).contains("needs to be unlocked");
    assertThat(manager.dockerWithInput(other(key) + "\n", "swarm", "unlock").err())
        .contains("swarm could not be unlocked: invalid key provided");
    manager.dockerWithInput(key + "\n", "swarm", "unlock").ok();
    manager.awaitNode("m1", "READY");
    assertThat(manager.info("LocalNodeState")).isEqualTo("active");
    assertThat(manager.dockerWithInput(key + "\n", "swarm", "unlock").err())
        .contains("swarm is not locked");

    String rotated = manager.docker("swarm", "unlock-key", "--rotate", "-q").ok();
    assertThat(rotated).isNotEqualTo(key).startsWith("SWMKEY-1-");
    manager.docker("swarm", "update", "--autolock=false").ok();
    assertThat(manager.docker("swarm", "unlock-key", "-q").err()).contains("no unlock key is set");
    awaitFiles(manager, false);
    manager.restart();
    manager.awaitNode("m1", "READY");
  }

  private static String other(String key) {
    char last = key.charAt(20);
    return key.substring(0, 20) + (last == 'A' ? 'B' : 'A') + key.substring(21);
  }

  /**
   * Waits until the key files on disk reflect the lock setting. They are updated shortly after the
   * state.
   */
  private void awaitFiles(Machine manager, boolean locked) {
    Path clear = folder.resolve("m1/raft/data-keys.key");
    for (int i = 0; i < 600 && clear.toFile().exists() == locked; i++) {
      assertThat(manager.node.swarm().await(view -> false, Duration.ofMillis(100))).isFalse();
    }
    assertThat(clear.toFile().exists()).isNotEqualTo(locked);
  }
}
