package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Records;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.os.internal.LocalFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes the number of members in the order in which a StatefulSet does. The members run in a
 * separate JVM, whose hosts file maps their name to loopback addresses.
 */
@Tag("slow")
@Timeout(600)
@EnabledOnOs(OS.LINUX) // Other systems have only the loopback address 127.0.0.1.
@Tag("jvms")
class ResizedClusterTest {

  @Test
  void growsAndShrinksWithKeptAndWithEmptyDisks(@TempDir Path root) throws Exception {
    String output =
        OwnJvm.run(
            StatefulSet.class,
            root,
            "-Djdk.net.hosts.file=" + root.resolve("hosts"),
            "-Dsun.net.inetaddr.ttl=0");

    assertThat(output)
        .as(output.substring(Math.max(0, output.indexOf("Exception in thread \"main\""))))
        .contains("resized, with the record kept");
  }

  static final class StatefulSet {
    private final Path root;
    private final TestNodes nodes;
    private final String port = TestCluster.freeAddresses(1).get(0).split(":", -1)[1];
    private final Map<Integer, SwarmNode> pods = new TreeMap<>();

    StatefulSet(Path root, TestNodes nodes) {
      this.root = root;
      this.nodes = nodes;
    }

    public static void main(String[] args) throws IOException {
      try (TestNodes nodes = new TestNodes(Path.of(args[0]))) {
        new StatefulSet(Path.of(args[0]), nodes).run();
      }
    }

    private void run() throws IOException {
      apply(3);
      pods.get(0).swarm().records("note", Records.Codec.TEXT).put("first", "kept");
      apply(5);
      apply(3);
      shrinkWithoutDemotion();
      for (String leaving : List.of("pod2", "pod1")) {
        SwarmNode first = pods.get(0);
        first.swarm().nodes().update(leaving, spec -> spec.withRole(NodeRole.WORKER));
        // If the leader was demoted, the others are unreachable until they have a new session.
        TestCluster.await(
            () ->
                first.swarm().nodes().list().stream()
                    .allMatch(node ->
                        node.role() == node.spec().role()
                            && (node.manager() == null || node.manager().reachable())),
            first::troubles);
      }
      apply(1);

      // Of the pods that return, those with odd numbers have kept their disks.
      LocalFiles.deleteTree(root.resolve("pod2"));
      LocalFiles.deleteTree(root.resolve("pod4"));
      apply(3);
      resolveTo(5);
      List.of(3, 4).forEach(pod -> restart(pod, 5));
      TestCluster.awaitWhole(List.copyOf(pods.values()));
      String note = pods.get(3).swarm().records("note", Records.Codec.TEXT).list().get(0).value();
      System.out.println("resized, with the record " + note);
    }

    private void shrinkWithoutDemotion() throws IOException {
      pods.remove(2).close();
      SwarmNode first = pods.get(0);
      TestCluster.await(
          () -> first.warnings().toString().contains("cannot survive the restart"),
          first::warnings);
      pods.remove(1).close();
      TestCluster.await(() -> !first.troubles().isEmpty(), first::troubles);
      assertThat(first.isReady()).as("without a majority").isTrue();

      resolveTo(1);
      restart(0, 1);
      TestCluster.awaitTrouble(pods.get(0), "cannot be a majority", "demote");
      assertThat(pods.get(0).isReady()).isFalse();
      apply(3);
    }

    /** Adds or deletes pods at once, and then restarts the remaining pods from the highest down. */
    private void apply(int replicas) throws IOException {
      int before = pods.size();
      for (int pod = before - 1; pod >= replicas; pod--) {
        pods.remove(pod).close();
      }
      resolveTo(replicas);
      IntStream.range(before, replicas).forEach(pod -> restart(pod, replicas));
      IntStream.range(before, replicas).forEach(this::awaitReady);
      for (int pod = Math.min(before, replicas) - 1; pod >= 0; pod--) {
        restart(pod, replicas);
        awaitReady(pod);
        if (replicas > 1) {
          assertThat(pods.get(pod).swarm().nodes().list())
              .filteredOn(node -> node.role() == NodeRole.MANAGER)
              .as("the voters when the next pod may stop")
              .hasSize(replicas);
        }
      }
      TestCluster.awaitWhole(List.copyOf(pods.values()));
      TestCluster.await(() -> pods.get(0).warnings().isEmpty(), pods.get(0)::warnings);
    }

    private void awaitReady(int pod) {
      TestCluster.await(pods.get(pod)::isReady, pods.get(pod)::troubles);
    }

    private void restart(int pod, int expected) {
      if (pods.containsKey(pod)) {
        pods.get(pod).close();
      }
      SwarmNodeBuilder builder =
          nodes
              .builder("pod" + pod)
              .listen("127.0.8." + (pod + 1) + ":" + port)
              .members("app.test:" + port, expected)
              .failover(Duration.ofSeconds(12))
              .secret(TestCluster.SECRET);
      pods.put(pod, nodes.own(builder.start()));
    }

    private void resolveTo(int count) throws IOException {
      List<String> lines =
          IntStream.rangeClosed(1, count).mapToObj(n -> "127.0.8." + n + " app.test").toList();
      Files.move(
          Files.write(root.resolve("hosts.next"), lines),
          root.resolve("hosts"),
          StandardCopyOption.ATOMIC_MOVE);
    }
  }
}
