package io.swarm4j.node;

import static io.swarm4j.node.TestNodes.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Lease;
import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.agent.jvm.JvmRuntime;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.NodeLifecycle.State;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.testing.ForwardingTime;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Closes nodes in the middle of their transitions, and starts them on directories that are in use.
 * No thread of Swarm4J may remain after any of these tests.
 */
@Tag("slow")
@Timeout(240)
@Tag("jvms")
class InterruptedLifecycleTest {
  @TempDir Path root;

  private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
  private final String address = TestCluster.freeAddresses(1).get(0);

  /** Completes when the node under test has reached the point at which the test holds it. */
  private final CompletableFuture<Void> held = new CompletableFuture<>();

  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private TestNodes nodes;

  @BeforeEach
  void setUp() {
    nodes = new TestNodes(root);
  }

  @AfterEach
  void noThreadRemains() {
    released.complete(null);
    nodes.close();
    TestCluster.await(() -> newThreads().isEmpty(), this::newThreads);
  }

  private List<String> newThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !earlierThreads.contains(thread))
        .map(Thread::getName)
        .filter(name -> name.startsWith("swarm-"))
        .toList();
  }

  private void hold() {
    held.complete(null);
    released.join();
  }

  private static CompletableFuture<Void> inBackground(Runnable work) {
    return CompletableFuture.runAsync(work, task -> new Thread(task).start());
  }

  /** Closes the held node from two threads, and lets it continue once it is closing. */
  private void closeWhileHeld(SwarmNode node) {
    CompletableFuture<Void> first = inBackground(node::close);
    CompletableFuture<Void> second = inBackground(node::close);
    TestCluster.await(() -> node.state() == State.CLOSING, node::state);
    assertThatThrownBy(node::id).hasMessageStartingWith("this node is closing");
    released.complete(null);
    first.join();
    second.join();
  }

  private void assertReleased(SwarmNode node, String listen) throws IOException {
    assertThat(node.troubles()).containsExactly("this node is closed");
    NodeDirectory.open(root.resolve(node.hostname())).close();
    int port = HostPort.parse(listen).port();
    new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
    new ServerSocket(port + 1, 1, InetAddress.getLoopbackAddress()).close();
  }

  /** Starts a node that is held when it creates its runtime, which is part of init and join. */
  private SwarmNode startWithHeldRuntime() {
    return nodes.own(
        nodes
            .builder("held")
            .listen(address)
            .runtime((options, time, loop) -> {
              hold();
              return JvmRuntime.builder(time).build();
            })
            .start());
  }

  /** Returns a real time that holds the caller when it starts a manager. */
  private Time holdingManagers() {
    return new ForwardingTime() {
      @Override
      public Loop newLoop(String name) {
        if (name.endsWith("-manager")) {
          hold();
        }
        return super.newLoop(name);
      }
    };
  }

  @Test
  void aSwarmThatIsCreatedWhileItsNodeClosesIsComplete() throws IOException {
    SwarmNode node = startWithHeldRuntime();
    CompletableFuture<Void> init = inBackground(node::init);
    held.join();
    assertThatThrownBy(node::swarm).hasMessageStartingWith("this node is creating a swarm");

    closeWhileHeld(node);

    init.join();
    assertReleased(node, address);
    assertThat(nodes.own(nodes.builder("held").listen(address).start()).swarm().nodes().list())
        .hasSize(1);
  }

  @Test
  void aManagerThatIsClosedWhileItJoinsIsNotKeptAsAMember() throws IOException {
    SwarmNode first = nodes.manager();
    SwarmNode node = startWithHeldRuntime();
    String token = first.joinToken(NodeRole.MANAGER);
    CompletableFuture<Void> join = inBackground(() -> node.join(token, first.address()));
    held.join();
    assertThat(node.troubles()).containsExactly("this node is joining a swarm");

    closeWhileHeld(node);

    assertThatThrownBy(join::join).cause().hasMessage("this node is closed");
    assertReleased(node, address);
    assertThat(first.swarm().nodes().list()).hasSize(1);
    assertThat(nodes.start("held").isMember()).isFalse();
  }

  @Test
  void aNodeThatIsClosedDuringItsPromotionReleasesItsManager() throws IOException {
    SwarmNode first = nodes.manager();
    SwarmNode node =
        nodes.own(nodes.builder("held").listen(address).time(holdingManagers()).start());
    node.join(first.joinToken(NodeRole.WORKER), first.address());
    first.swarm().nodes().update("held", spec -> spec.withRole(NodeRole.MANAGER));
    held.join();
    assertThat(node.state()).isEqualTo(State.PROMOTING);

    closeWhileHeld(node);

    assertReleased(node, address);
    SwarmNode again = nodes.own(nodes.builder("held").listen(address).start());
    assertThat(again.identity().orElseThrow().role()).isEqualTo(NodeRole.MANAGER);
  }

  @Test
  void aMemberThatIsClosedWhileItFoundsItsClusterStartsAgain() throws IOException {
    try (TestCluster cluster = new TestCluster(root, 1)) {
      SwarmNode member = cluster.start(cluster.builder(0).time(holdingManagers()));
      held.join();

      closeWhileHeld(member);

      assertThatThrownBy(member.whenMember().toCompletableFuture()::join)
          .hasRootCauseMessage("this node is closed");
      assertReleased(member, cluster.addresses.get(0));
      cluster.start(0).whenMember().toCompletableFuture().join();
    }
  }

  @Test
  void aMemberThatIsClosedWhileItWaitsForTheOthersFailsItsWaitingCalls() throws IOException {
    try (TestCluster cluster = new TestCluster(root, 3)) {
      SwarmNode member = cluster.start(0);
      var created = member.swarm().services().createAsync(TestNodes.idle("web", 1));

      member.close();

      assertThatThrownBy(created.toCompletableFuture()::join)
          .cause()
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("closed");
      assertReleased(member, cluster.addresses.get(0));
    }
  }

  @Test
  void membersClosedDuringAFailoverReleaseResourcesAndReportBeingClosed() throws IOException {
    try (TestCluster cluster = new TestCluster(root, 3)) {
      Workers workers = Workers.builder().singleton("billing", Lease::awaitEnd).build();
      List<SwarmNode> members =
          List.of(
              cluster.start(cluster.builder(0).declare(workers)),
              cluster.start(cluster.builder(1).declare(workers)),
              cluster.start(cluster.builder(2).declare(workers)));
      TestCluster.awaitWhole(members);
      List<Swarm> swarms = members.stream().map(SwarmNode::swarm).toList();

      members.stream()
          .filter(member -> member.member().manager().manager().isLeading())
          .findFirst()
          .ifPresent(SwarmNode::close);
      members.stream()
          .map(member -> inBackground(member::close))
          .toList()
          .forEach(CompletableFuture::join);

      for (int i = 0; i < 3; i++) {
        assertReleased(members.get(i), cluster.addresses.get(i));
        assertThatThrownBy(swarms.get(i)::view).hasMessage("this node is closed");
      }
    }
  }

  @Test
  void aSecondNodeOnADataDirectoryIsRejectedAndLeavesTheFirstRunning() {
    SwarmNode first = nodes.start("one");
    first.init();

    assertThatThrownBy(() -> nodes.start("one"))
        .hasMessageContaining(root.resolve("one") + " is in use");

    first.swarm().services().create(TestNodes.idle("web", 1));
    first.close();
    assertThat(nodes.start("one").swarm().services().list()).hasSize(1);
  }

  @Test
  void aSecondSwarmOnAReplicatedDataDirectoryIsRejected() {
    Swarm.Builder builder = Swarm.builder().managers(3).dataDirectory(root).startTimeout(LIMIT);
    Swarm first = nodes.own(builder.start());

    assertThatThrownBy(builder::start)
        .isInstanceOf(SwarmException.class)
        .hasMessageContaining(root.toString())
        .hasMessageContaining("is in use");

    assertThat(first.nodes().list()).hasSize(3);
  }

  @Test
  void aClosedNodeDoesNotEmptyTheDirectoryOfItsSuccessor() {
    SwarmNode closed = nodes.start("one");
    closed.init();
    closed.close();
    SwarmNode successor = nodes.start("one");

    assertThatThrownBy(() -> closed.leave(true)).hasMessageContaining("is in use");
    assertThatThrownBy(closed::init).hasMessageStartingWith("this node is closed");
    assertThatThrownBy(closed::swarm).hasMessageStartingWith("this node is closed");

    successor.close();
    closed.leave(true);
    assertThat(nodes.start("one").isMember()).isFalse();
  }
}
