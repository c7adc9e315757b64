package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.swarm4j.Convergence;
import io.swarm4j.ImageResolver;
import io.swarm4j.ImageResolver.ResolvedImage;
import io.swarm4j.Logs;
import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.agent.jvm.JvmRuntime;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.store.internal.seal.KeyVault;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.testing.Feature;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("slow")
class SwarmNodeTest {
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

  @Test
  @Feature({"C02", "C03"})
  void initMakesOneNodeALeaderThatAlsoRunsTasks() {
    SwarmNode manager = nodes.manager();
    TestNodes.awaitState(manager, manager.id(), NodeState.READY);

    manager.swarm().services().create(TestNodes.idle("web", 2));

    assertThat(manager.swarm().services().await("web", TestNodes.LIMIT))
        .isInstanceOf(Convergence.Converged.class);
    assertThat(manager.swarm().nodes().list())
        .singleElement()
        .satisfies(node -> assertThat(node.manager().leader()).isTrue())
        .satisfies(node -> assertThat(node.description().trust()).isNotNull());
    assertThat(manager.swarm().view().networks()).anyMatch(network -> network.spec().ingress());
  }

  @Test
  void aNodeWithAResolverDeploysATagThatHasMoved() {
    AtomicReference<String> digest = new AtomicReference<>("sha256:" + "a".repeat(64));
    ImageResolver registry =
        (_, _) ->
            CompletableFuture.completedFuture(
                Optional.of(new ResolvedImage(digest.get(), "manifest", 1, List.of())));
    SwarmNode node = nodes.own(nodes.builder("m1").imageResolver(registry).start());
    node.init();
    node.swarm().services().apply(TestNodes.idle("web", 1));

    digest.set("sha256:" + "b".repeat(64));
    node.swarm().services().apply(TestNodes.idle("web", 1));

    assertThat(node.swarm().services().get("web").spec().task().container().image())
        .endsWith("@" + digest.get());
  }

  @Test
  @Feature({"C07", "C09", "C10"})
  void aWorkerJoinsWithATokenAndRunsTasks() {
    SwarmNode manager = nodes.manager();
    SwarmNode worker = nodes.worker(manager, "w1");

    manager.swarm().services().create(TestNodes.idle("web", 4));
    manager.swarm().services().awaitConverged("web", TestNodes.LIMIT);

    assertThat(manager.joinToken(NodeRole.WORKER)).matches("SWMTKN-1-[0-9a-z]{50}-[0-9a-z]{25}");
    Map<NodeId, Long> perNode =
        manager.swarm().services().tasks("web").stream()
            .collect(Collectors.groupingBy(Task::nodeId, Collectors.counting()));
    assertThat(perNode).containsOnlyKeys(manager.id(), worker.id());
  }

  @Test
  void aTaskOnAWorkerFindsTheServicesOfItsNetworksByName() {
    SwarmNode manager = nodes.manager();
    SwarmNode worker =
        nodes.own(
            nodes
                .builder("w1")
                .images(
                    JvmImages.builder()
                        .image("asker", task -> answerWith(task.out(), task::resolve))
                        .build())
                .start());
    worker.join(manager.joinToken(NodeRole.WORKER), manager.address());
    Swarm swarm = manager.swarm();
    swarm.networks().create(NetworkSpec.overlay("back"));
    swarm.networks().create(NetworkSpec.overlay("other"));
    swarm.services().create(on("back", "manager", TestNodes.idle("database", 1)));
    swarm.services().create(on("other", "manager", TestNodes.idle("stranger", 1)));

    swarm.services().create(on("back", "worker", ServiceSpec.of("asker", "asker")));

    Ip address = swarm.services().get("database").endpoint().virtualIps().get(0).address();
    try (Logs logs = swarm.services().logs("asker", LogQuery.FOLLOW)) {
      assertThat(logs.next().text()).isEqualTo(address.toString());
      assertThat(logs.next().text()).contains("stranger: no such name on the networks of task");
    }
  }

  private static ServiceSpec on(String network, String role, ServiceSpec spec) {
    return spec.withTask(
        spec.task()
            .withNetworks(List.of(NetworkAttachmentSpec.of(network)))
            .withPlacement(Placement.constrained("node.role==" + role)));
  }

  private interface Names {
    InetAddress find(String name) throws UnknownHostException;
  }

  private static void answerWith(PrintStream out, Names names) throws UnknownHostException {
    out.println(names.find("database").getHostAddress());
    try {
      names.find("stranger");
    } catch (UnknownHostException unknown) {
      out.println(unknown.getMessage());
    }
  }

  @Test
  @Feature("B09")
  void aWorkerRefusesManagersCommands() {
    SwarmNode manager = nodes.manager();
    SwarmNode worker = nodes.worker(manager, "w1");

    assertThatThrownBy(() -> worker.swarm().services().list())
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("This node is not a swarm manager. Worker nodes can't");
  }

  @Test
  void errorOnANodeOutsideASwarmSuggestsSwarmInit() {
    SwarmNode outsider = nodes.start("alone");

    assertThat(outsider.isMember()).isFalse();
    assertThatThrownBy(outsider::swarm)
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("docker swarm init");
  }

  @Test
  void aMemberDoesNotJoinASecondTime() {
    SwarmNode manager = nodes.manager();

    assertThatThrownBy(manager::init)
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("already part of a swarm");
  }

  @Test
  void nodesKeepTheirIdentityOverARestart() throws Exception {
    SwarmNode manager = nodes.manager();
    SwarmNode worker = nodes.worker(manager, "w1");
    NodeId managerId = manager.id();
    NodeId workerId = worker.id();
    String address = manager.address();
    manager.swarm().services().create(TestNodes.idle("web", 4));
    manager.swarm().services().awaitConverged("web", TestNodes.LIMIT);

    worker.close();
    manager.close();
    SwarmNode managerAgain = nodes.own(nodes.builder("m1").listen(address).start());
    SwarmNode workerAgain = nodes.start("w1");

    assertThat(managerAgain.id()).isEqualTo(managerId);
    assertThat(workerAgain.id()).isEqualTo(workerId);
    assertThat(
            managerAgain.swarm().await(view -> view.serviceNamed("web") != null, TestNodes.LIMIT))
        .as("the log is read again")
        .isTrue();
    TestNodes.awaitState(managerAgain, workerId, NodeState.READY);
    assertThat(managerAgain.swarm().services().await("web", TestNodes.LIMIT))
        .isInstanceOf(Convergence.Converged.class);
    assertThat(managerAgain.swarm().nodes().list()).hasSize(2);
  }

  @Test
  void aFirstManagerRemembersThatItHasNoOtherToWaitFor() {
    SwarmNode manager = nodes.manager();
    NodeId id = manager.id();

    manager.close();

    try (NodeDirectory directory = NodeDirectory.open(root.resolve("m1"))) {
      assertThat(directory.savedMembership().peers()).containsOnlyKeys(id.toString());
    }
  }

  @Test
  void aManagerStartsFromASnapshotWithoutAnyFault() throws Exception {
    SwarmNode manager = nodes.manager();
    String address = manager.address();
    manager
        .rotateDataKey()
        .toCompletableFuture()
        .get(); // The rotation triggers a snapshot, and close() waits for it.
    manager.close();
    ListAppender<ILoggingEvent> faults = new ListAppender<>();
    Logger loops = (Logger) LoggerFactory.getLogger("io.swarm4j.time");
    loops.addAppender(faults);
    faults.start();

    try (SwarmNode again = nodes.builder("m1").listen(address).start()) {
      assertThat(again.swarm().nodes().list()).hasSize(1);
    } finally {
      loops.detachAppender(faults);
    }

    assertThat(faults.list).isEmpty();
  }

  @Test
  void aWorkerThatLeavesIsDownAndForgetsTheSwarm() {
    SwarmNode manager = nodes.manager();
    SwarmNode worker = nodes.worker(manager, "w1");
    NodeId id = worker.id();

    worker.leave(false);

    assertThat(worker.isMember()).isFalse();
    TestNodes.awaitState(manager, id, NodeState.DOWN);
    worker.join(manager.joinToken(NodeRole.WORKER), manager.address());
    assertThat(worker.id()).isNotEqualTo(id);
  }

  @Test
  void aManagerLeavesByForceOnly() {
    SwarmNode manager = nodes.manager();
    nodes.worker(manager, "w1");

    assertThatThrownBy(() -> manager.leave(false)).hasMessageContaining("--force");
    manager.leave(true);

    assertThat(manager.isMember()).isFalse();
    manager.init();
    assertThat(manager.isMember()).isTrue();
  }

  @Test
  void aLockedManagerThatCannotComeUpStaysLockedAndKeepsItsState() throws Exception {
    SwarmNode manager =
        nodes.own(nodes.builder("m1").cluster(TestNodes.FAST.withAutoLock(true)).start());
    manager.init();
    String key = manager.unlockKey().orElseThrow();
    manager.swarm().services().create(TestNodes.idle("web", 1));
    HostPort log = HostPort.parse(manager.swarm().view().node(manager.id()).manager().raft());
    assertThat(KeyVault.isLocked(root.resolve("m1/raft"))).isTrue();
    manager.close();
    SwarmNode again = nodes.start("m1");

    try (ServerSocket taken = new ServerSocket(log.port(), 1, InetAddress.getByName(log.host()))) {
      assertThatThrownBy(() -> again.unlock(key))
          .isInstanceOf(SwarmException.class)
          .hasMessageContaining(String.valueOf(taken.getLocalPort()));
      assertThat(again.isLocked()).isTrue();
      assertThatThrownBy(again::init).isInstanceOf(ConflictException.class);
    }

    again.unlock(key);
    assertThat(again.swarm().await(view -> view.serviceNamed("web") != null, TestNodes.LIMIT))
        .isTrue();
  }

  @Test
  void joinSkipsAnUnreachableManager() {
    SwarmNode manager = nodes.manager();
    SwarmNode worker = nodes.start("w1");

    worker.join(
        manager.joinToken(NodeRole.WORKER),
        List.of("127.0.0.1:1", manager.address()),
        null,
        EntryOptions.DEFAULT);

    TestNodes.awaitState(manager, worker.id(), NodeState.READY);
  }

  @Test
  void aJoinThatFailsHereIsNotRepeatedElsewhereAndLeavesNoFiles() {
    SwarmNode manager = nodes.manager();
    SwarmNode unfit =
        nodes.own(
            nodes
                .builder("w1")
                .runtime((node, time, loop) -> {
                  throw new UnavailableException("no engine here");
                })
                .start());
    String sameManager = manager.address().replace("127.0.0.1", "localhost");
    ThrowingCallable join =
        () ->
            unfit.join(
                manager.joinToken(NodeRole.WORKER),
                List.of(manager.address(), sameManager),
                null,
                EntryOptions.DEFAULT);

    assertThatThrownBy(join).hasMessage("no engine here");

    assertThat(manager.swarm().nodes().list()).as("admitted once, and taken back").hasSize(1);
    assertThat(List.of("certificate.pem", "roots.pem", "places.properties", "node.properties"))
        .noneMatch(file -> Files.exists(root.resolve("w1").resolve(file)));
    assertThatThrownBy(join).as("it may try again").hasMessage("no engine here");
  }

  @Test
  void aManagerNeedsThePortAfterItsOwn() {
    SwarmNode node = nodes.own(nodes.builder("m1").listen("127.0.0.1:65535").start());

    assertThatThrownBy(node::init)
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("127.0.0.1:65535")
        .hasMessageContaining("a port below 65535");
    assertThat(node.isMember()).isFalse();
  }

  @Test
  @Feature("C04")
  void anAdvertisedAddressWithoutAPortHasThatOfTheListener() {
    SwarmNode manager = nodes.own(nodes.builder("m1").advertise("127.0.0.1").start());
    manager.init();

    assertThat(nodes.worker(manager, "w1").isMember()).as(manager.address()).isTrue();
  }

  @Test
  void aManagerThatTheOthersDoNotReachFailsToJoinAndLeavesNoTrace() {
    SwarmNode manager = nodes.manager();
    SwarmNode hidden =
        // Nothing listens at this address.
        nodes.own(nodes.builder("hidden").advertise("127.0.0.9").start());

    assertThatThrownBy(() -> hidden.join(manager.joinToken(NodeRole.MANAGER), manager.address()))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("cannot be a manager at 127.0.0.9:")
        .hasMessageContaining("not reachable at its address");

    assertThat(hidden.isMember()).isFalse();
    assertThat(manager.swarm().nodes().list()).extracting(Node::id).containsExactly(manager.id());
    nodes.manager(manager, "another");
  }

  @Test
  void closingANodeEndsItsJoinThatNobodyAnswers() throws Exception {
    String token = nodes.manager().joinToken(NodeRole.WORKER);
    SwarmNode joining = nodes.start("w1");
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CompletableFuture<NodeIdentity> joined =
          CompletableFuture.supplyAsync(
              () -> joining.join(token, "127.0.0.1:" + silent.getLocalPort()));
      silent.accept(); // The server accepts the connection but never responds.

      joining.close();

      assertThat(joined)
          .failsWithin(TestNodes.LIMIT)
          .withThrowableThat()
          .withRootCauseInstanceOf(UnavailableException.class)
          .withMessageContaining("this node is closed");
    }
  }

  @Test
  void aNodeJoinsAManagerThatAdvertisesAHostName() {
    SwarmNode manager = nodes.own(nodes.builder("named").advertise("localhost").start());
    manager.init();

    SwarmNode worker = nodes.worker(manager, "w1");

    assertThat(worker.managers()).singleElement().asString().startsWith("localhost:");
  }

  @Test
  void closingAManagerThatTheOthersDoNotReachYetTakesItBack() {
    SwarmNode manager = nodes.manager();
    CompletableFuture<Void> admitted = new CompletableFuture<>();
    SwarmNode hidden =
        nodes.own(
            nodes
                .builder("hidden")
                .advertise("127.0.0.9") // Nothing listens at this address.
                .runtime((node, time, loop) -> {
                  admitted.complete(null);
                  return JvmRuntime.builder(time).build();
                })
                .start());
    String token = manager.joinToken(NodeRole.MANAGER);
    CompletableFuture<NodeIdentity> joined =
        CompletableFuture.supplyAsync(() -> hidden.join(token, manager.address()));
    admitted.join();

    hidden.close();

    assertThat(joined)
        .failsWithin(TestNodes.LIMIT)
        .withThrowableThat()
        .withMessageEndingWith("this node is closed");
    assertThat(manager.swarm().nodes().list()).extracting(Node::id).containsExactly(manager.id());
  }

  @Test
  void refusalOfAnExternalAuthorityIsPropagatedUnchanged() {
    SwarmNode node =
        nodes.own(
            nodes
                .builder("m1")
                .externalAuthority((request, identity, life) ->
                    CompletableFuture.<List<X509Certificate>>supplyAsync(() -> {
                      throw new ConflictException("no more certificates today");
                    }))
                .start());

    assertThatThrownBy(node::init)
        .isInstanceOf(ConflictException.class)
        .hasMessage("no more certificates today");
    assertThat(node.isMember()).isFalse();
  }
}
