package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Convergence;
import io.swarm4j.Swarm;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.Volumes;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.rpc.GrpcEventLoops;
import io.swarm4j.node.internal.rpc.ManagerClient;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.NodeProtocol.RenewRequest;
import io.swarm4j.raft.RecoveryPlan;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.seal.UnlockKey;
import io.swarm4j.time.Chance;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the recovery procedures after a majority of the managers, or all of them, have been lost.
 */
@Timeout(240)
@Tag("slow")
class NodeRecoveryTest {
  @TempDir Path root;
  private TestNodes nodes;

  @BeforeEach
  void setUp() {
    nodes = new TestNodes(root);
  }

  @AfterEach
  void tearDown() {
    nodes.close();
  }

  private static Map<String, Long> files(Path folder) throws IOException {
    Map<String, Long> sizes = new TreeMap<>();
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        if (!file.getFileName().toString().contains("lock")) {
          sizes.put(folder.relativize(file).toString(), Files.size(file));
        }
      }
    }
    return sizes;
  }

  @Test
  void forceNewClusterLetsASurvivorRunAloneAndRefusesTheOtherManagers() throws Exception {
    SwarmNode first = nodes.manager();
    SwarmNode second = nodes.manager(first, "x2");
    SwarmNode third = nodes.manager(first, "x3");
    first.swarm().services().create(TestNodes.idle("web", 3));
    first.swarm().services().awaitConverged("web", TestNodes.LIMIT);
    NodeId lost = second.id();
    String id = third.id().toString();
    second.close();
    third.close();
    first.close();

    Map<String, Long> before = files(root.resolve("m1"));
    RecoveryPlan plan = nodes.builder("m1").planRecovery();
    assertThat(plan.givenUp()).containsExactlyInAnyOrder(lost.toString(), id);
    assertThat(plan.describe()).contains(lost.toString()).contains("1 services").contains("Lost:");
    assertThat(files(root.resolve("m1"))).as("a dry run changes nothing").isEqualTo(before);

    SwarmNode survivor = nodes.own(nodes.builder("m1").forceNewCluster(plan));

    assertThat(survivor.swarm().nodes().list()).extracting(Node::hostname).containsExactly("m1");
    assertThat(survivor.swarm().services().await("web", TestNodes.LIMIT))
        .isInstanceOf(Convergence.Converged.class);
    assertThat(TestNodes.running(survivor, "web")).isEqualTo(3);
    assertRefused(survivor, credentialsIn("x2"));
    assertThatThrownBy(() -> nodes.builder("m1").forceNewCluster(plan))
        .as("it runs")
        .hasMessageContaining("in use");
  }

  @ParameterizedTest
  @ValueSource(strings = {"restore", "force"})
  void aTaskWaitsForTheDataOnAFormerManagerUntilThatMachineHasJoinedAgain(String way)
      throws IOException {
    SwarmNode first = nodes.own(withVolumes("m1", List.of()).start());
    first.init();
    SwarmNode second = nodes.own(withVolumes("x2", List.of()).start());
    second.join(first.joinToken(NodeRole.MANAGER), first.address(), NodeRole.MANAGER);
    ServiceSpec db = ServiceSpec.of("db", "db");
    first.swarm().nodes().availability("m1", Node.Availability.PAUSE);
    first
        .swarm()
        .services()
        .create(
            db.withTask(
                db.task()
                    .withContainer(
                        db.task().container().withMounts(List.of(Mount.volume("data", "/data"))))));
    first.swarm().services().awaitConverged("db", TestNodes.LIMIT);
    first.swarm().nodes().availability("m1", Node.Availability.ACTIVE);
    String key = first.backup(root.resolve("backup"));
    second.close();
    first.close();
    Files.move(root.resolve("x2"), root.resolve("lost"));

    SwarmNode recovered =
        nodes.own(
            way.equals("restore")
                ? withVolumes("n1", List.of()).restore(root.resolve("backup"), key)
                : withVolumes("m1", List.of()).forceNewCluster(nodes.builder("m1").planRecovery()));

    Swarm swarm = recovered.swarm();
    TestNodes.awaitState(recovered, recovered.id(), Node.NodeState.READY);
    assertThat(swarm.volumes().checkRestore())
        .containsExactly("node x2 has not joined again, and may have newer data");
    swarm.volumes().confirmRestore();
    assertThat(
            swarm.await(
                view ->
                    view.tasks().stream()
                        .anyMatch(
                            task -> task.status().err().contains("node x2, which was removed")),
                TestNodes.LIMIT))
        .isTrue();
    SwarmNode returned =
        nodes.own(withVolumes("x2", List.of(new Volumes.Held(null, "data"))).start());
    returned.join(recovered.joinToken(NodeRole.WORKER), recovered.address(), NodeRole.WORKER);
    swarm.services().awaitConverged("db", TestNodes.LIMIT);
    assertThat(swarm.view().tasks())
        .filteredOn(Task::isDesiredAlive)
        .extracting(Task::nodeId)
        .containsExactly(returned.id());
  }

  @Test
  void aRestoreThatTheRuntimeRefusesLeavesNoFileAndCanBeRepeated() throws IOException {
    SwarmNode first = nodes.manager();
    first.swarm().services().create(TestNodes.idle("web", 1));
    Path backup = root.resolve("backup");
    String key = first.backup(backup);
    first.close();
    SwarmNodeBuilder refusing =
        nodes
            .builder("n1")
            .runtime((node, time, loop) -> {
              throw new ConflictException("another node uses this host");
            });

    assertThatThrownBy(() -> refusing.restore(backup, key))
        .hasMessage("another node uses this host");

    assertThat(files(root.resolve("n1"))).isEmpty();
    assertThat(nodes.own(nodes.builder("n1").restore(backup, key)).swarm().services().list())
        .hasSize(1);
  }

  private SwarmNodeBuilder withVolumes(String name, List<Volumes.Held> held) {
    return nodes
        .builder(name)
        .runtime((node, time, loop) -> {
          Runtime runtime = SimulatedRuntime.instant(loop, time.newChance());
          return (Runtime)
              Proxy.newProxyInstance(
                  Runtime.class.getClassLoader(),
                  new Class<?>[] {Runtime.class},
                  (proxy, method, arguments) ->
                      method.getName().equals("heldVolumes")
                          ? CompletableFuture.completedFuture(held)
                          : method.invoke(runtime, arguments));
        });
  }

  private NodeCredentials credentialsIn(String name) {
    try (NodeDirectory directory = NodeDirectory.open(root.resolve(name))) {
      return directory.credentials();
    }
  }

  private static void assertRefused(SwarmNode manager, NodeCredentials credentials) {
    RealTime time = new RealTime();
    byte[] request = CertificateAuthority.request(CertificateAuthority.newKey());
    try (GrpcEventLoops loops = new GrpcEventLoops("test-net", time);
        ManagerClient client =
            new ManagerClient(NodeTls.client(() -> credentials, time), loops, "x")) {
      assertThatThrownBy(() ->
              client
                  .call(
                      HostPort.parse(manager.address()),
                      NodeProtocol.RENEW,
                      new RenewRequest(new Payload(request)),
                      Duration.ofSeconds(20))
                  .toCompletableFuture()
                  .join())
          .satisfies(failed ->
              assertThat(((ManagerClient.Refusal) failed.getCause()).toException())
                  .isInstanceOf(PermissionDeniedException.class)
                  .hasMessageContaining("was removed from swarm"));
    }
  }

  @Test
  void aBackupBringsBackServicesAndSecretsButNotItsTokens() throws Exception {
    SwarmNode first = nodes.manager();
    first.swarm().services().create(TestNodes.idle("web", 2));
    first
        .swarm()
        .secrets()
        .create(new SecretSpec("pass", Map.of(), Payload.of("confidential"), false));
    String token = first.joinToken(NodeRole.WORKER);
    Path file = root.resolve("backup");
    String key = first.backup(file);
    assertThat(Files.readString(file, java.nio.charset.StandardCharsets.ISO_8859_1))
        .doesNotContain("confidential");
    first.close();

    assertThatThrownBy(
            () -> nodes.builder("n1").restore(file, UnlockKey.create(Chance.secure()).text()))
        .isInstanceOf(CorruptDataException.class);
    SwarmNode restored = nodes.own(nodes.builder("n1").restore(file, key));

    assertThat(restored.joinToken(NodeRole.WORKER)).isNotEqualTo(token);
    assertThat(restored.swarm().secrets().list()).hasSize(1);
    assertThat(restored.swarm().services().await("web", TestNodes.LIMIT))
        .isInstanceOf(Convergence.Converged.class);
    assertThat(restored.swarm().nodes().list()).extracting(Node::hostname).containsExactly("n1");
    nodes.worker(restored, "w1");
    assertThatThrownBy(() -> nodes.builder("m1").restore(file, key))
        .as("a directory that holds a node")
        .isInstanceOf(ConflictException.class);
  }

  @Test
  void nothingThatWasHandedOutAfterABackupIsHandedOutAgainAfterItsRestore() {
    SwarmNode first = nodes.manager();
    first.swarm().services().create(TestNodes.idle("web", 0));
    long saved = first.swarm().services().get("web").meta().version();
    Path file = root.resolve("backup");
    String key = first.backup(file);
    for (int i = 0; i < 30; i++) {
      first.swarm().services().create(TestNodes.idle("lost" + i, 0));
    }
    long lost = first.swarm().services().get("lost29").meta().version();
    first.close();

    Swarm restored = nodes.own(nodes.builder("n1").restore(file, key)).swarm();
    restored.services().scale("web", 1);

    assertThat(restored.services().await("web", TestNodes.LIMIT))
        .isInstanceOf(Convergence.Converged.class);
    assertThat(restored.services().get("web").meta().version()).isGreaterThan(lost);
    assertThat(restored.services().tasks("web").get(0).generation()).isGreaterThan(lost);
    assertThat(restored.history().at(saved).serviceNamed("web").spec().mode())
        .isEqualTo(TestNodes.idle("web", 0).mode());
  }

  @ParameterizedTest
  @ValueSource(strings = {"restore", "force"})
  void aRunningWorkerThatHasSeenLaterTermsFollowsTheRecoveredSwarm(String way) {
    SwarmNode manager = nodes.manager();
    String address = manager.address();
    nodes.worker(manager, "w1");
    manager.swarm().services().create(TestNodes.idle("web", 0).withConstraint("node.hostname==w1"));
    for (int replicas = 1; replicas <= 3; replicas++) {
      manager.close();
      manager = nodes.own(nodes.builder("m1").listen(address).start());
      manager.swarm().services().scale("web", replicas);
      manager.swarm().services().awaitConverged("web", TestNodes.LIMIT);
    }
    Path file = root.resolve("backup");
    String key = manager.backup(file);
    manager.close();

    SwarmNodeBuilder builder = nodes.builder(way.equals("restore") ? "n1" : "m1").listen(address);
    SwarmNode recovered =
        nodes.own(
            way.equals("restore")
                ? builder.restore(file, key)
                : builder.forceNewCluster(builder.planRecovery()));
    recovered.swarm().services().scale("web", 4);

    assertThat(recovered.swarm().services().await("web", TestNodes.LIMIT))
        .isInstanceOf(Convergence.Converged.class);
  }

  @Test
  void aStoppedManagersStateIsBackedUp() {
    SwarmNode first = nodes.manager();
    first.swarm().services().create(TestNodes.idle("web", 2));
    first.close();
    Path file = root.resolve("backup");

    String key = nodes.builder("m1").backup(file);

    SwarmNode restored = nodes.own(nodes.builder("n1").restore(file, key));
    assertThat(restored.swarm().services().get("web")).isNotNull();
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void onlyTheOwnerCanReadTheLogAndABackupInAnOpenFolder() throws IOException {
    Path folder =
        Files.setPosixFilePermissions(
            Files.createDirectory(root.resolve("open")),
            PosixFilePermissions.fromString("rwxr-xr-x"));
    SwarmNode node = nodes.own(nodes.builder("open").start());
    node.init();
    var _ = node.backup(folder.resolve("backup"));

    try (Stream<Path> files = Files.list(folder)) {
      assertThat(files.filter(file -> !file.getFileName().toString().startsWith("lock")))
          .hasSizeGreaterThan(2)
          .allSatisfy(file ->
              assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                  .as("%s", file)
                  .endsWith("------"));
    }
  }
}
