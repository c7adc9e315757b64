package io.swarm4j.node;

import static io.swarm4j.node.TestNodes.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Lease;
import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.raft.internal.ratis.TlsProvider;
import io.swarm4j.time.RealTime;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that closed swarms and nodes leave the heap, together with their state and the
 * application's code. Each run has its own JVM, because a system property selects the TLS provider.
 */
@Tag("slow")
@Timeout(400)
@Tag("jvms")
class GarbageCollectionTest {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closedSwarmsAndNodesAreCollected(boolean jdkTls, @TempDir Path root) throws Exception {
    String provider = jdkTls ? "JDK" : "OPENSSL";

    String output = OwnJvm.run(Application.class, root, OwnJvm.tls(jdkTls));

    assertThat(output).contains("with " + provider + ", all 36 objects were collected");
  }

  static final class Application {
    private static final Garbage GARBAGE = new Garbage();

    public static void main(String[] args) {
      Path root = Path.of(args[0]);
      runSwarm("in memory", Swarm.builder());
      runSwarm("on disk", Swarm.builder().dataDirectory(root.resolve("one")));
      runSwarm("replicated", Swarm.builder().managers(3).dataDirectory(root.resolve("three")));
      runNodes(root.resolve("nodes"));
      runCluster(root.resolve("cluster"));
      System.out.println("with " + TlsProvider.available() + ", " + GARBAGE.collect());
    }

    /** Returns a singleton whose code refers to a watched object, as it would to an application. */
    private static Workers workers(String name) {
      List<Lease> application = GARBAGE.watch("application of " + name, new ArrayList<>());
      return Workers.builder()
          .singleton(
              "billing",
              lease -> {
                application.add(lease);
                lease.awaitEnd();
              })
          .build();
    }

    private static void awaitSingleton(Swarm swarm) {
      assertThat(swarm.await(view -> !view.services().isEmpty(), LIMIT)).isTrue();
      swarm.services().awaitConverged("billing", LIMIT);
    }

    private static void runSwarm(String name, Swarm.Builder builder) {
      try (Swarm swarm = builder.declare(workers(name)).startTimeout(LIMIT).start()) {
        awaitSingleton(swarm);
        GARBAGE.watch("swarm " + name, swarm);
        GARBAGE.watch("state of " + name, swarm.view().cluster());
      }
    }

    /** Watches the node's time as well, because the node's TLS contexts refer to it. */
    private static SwarmNode start(String name, SwarmNodeBuilder builder) {
      builder.declare(workers(name)).time(GARBAGE.watch("time of " + name, new RealTime()));
      return GARBAGE.watch("node " + name, builder.start());
    }

    private static void watchParts(SwarmNode node) {
      GARBAGE.watch("parts of " + node.hostname(), node.member());
      if (node.member().manager() != null) {
        GARBAGE.watch("manager of " + node.hostname(), node.member().manager().manager());
      }
    }

    private static void runNodes(Path root) {
      try (TestNodes nodes = new TestNodes(root)) {
        SwarmNode first = nodes.own(start("first", nodes.builder("first")));
        first.init();
        SwarmNode worker = nodes.own(start("worker", nodes.builder("worker")));
        worker.join(first.joinToken(NodeRole.WORKER), first.address());
        nodes.own(start("idle", nodes.builder("idle")));
        awaitSingleton(first.swarm());
        watchParts(first);
        watchParts(worker);
      }
    }

    private static void runCluster(Path root) {
      try (TestCluster cluster = new TestCluster(root, 3);
          TestNodes nodes = new TestNodes(root)) {
        List<SwarmNode> members = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
          members.add(nodes.own(start("m" + i, cluster.builder(i))));
        }
        TestCluster.awaitWhole(members);
        awaitSingleton(members.get(0).swarm());
        members.forEach(Application::watchParts);
      }
    }
  }
}
