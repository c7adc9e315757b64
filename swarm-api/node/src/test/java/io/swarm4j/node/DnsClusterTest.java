package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Records;
import io.swarm4j.model.ConflictException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests members that find each other through DNS. They run in a separate JVM, whose hosts file maps
 * the name to loopback addresses.
 */
@Tag("slow")
@Timeout(400)
@EnabledOnOs(OS.LINUX) // Other systems have only the loopback address 127.0.0.1.
@Tag("jvms")
class DnsClusterTest {

  @Test
  void aSurgeDeploymentWithoutDisksEndsAndASwitchedNameFoundsNothing(@TempDir Path root)
      throws Exception {
    String hosts = "-Djdk.net.hosts.file=" + root.resolve("hosts");

    assertThat(OwnJvm.run(Copies.class, root, hosts, "-Dsun.net.inetaddr.ttl=0"))
        .contains("deployed, with the record kept", "the switched copies wait");
  }

  static final class Copies {
    private final Path root;
    private final TestNodes nodes;
    private final String port = TestCluster.freeAddresses(1).get(0).split(":", -1)[1];

    Copies(Path root, TestNodes nodes) {
      this.root = root;
      this.nodes = nodes;
    }

    public static void main(String[] args) throws IOException {
      try (TestNodes nodes = new TestNodes(Path.of(args[0]))) {
        new Copies(Path.of(args[0]), nodes).run();
      }
    }

    private void run() throws IOException {
      resolveTo(1, 3);
      List<SwarmNode> up = new ArrayList<>();
      IntStream.rangeClosed(1, 3).forEach(copy -> up.add(nodes.own(builder(copy).start())));
      TestCluster.awaitWhole(up);
      up.get(0).swarm().records("note", Records.Codec.TEXT).put("first", "kept");
      String id = up.get(0).swarm().knownView().cluster().id().toString();

      // Each old instance is stopped once its replacement is ready.
      for (int copy = 4; copy <= 6; copy++) {
        resolveTo(copy - 3, copy);
        SwarmNode surge = nodes.own(builder(copy).clusterId(id).start());
        TestCluster.await(() -> surge.troubles().isEmpty(), surge::troubles);
        up.add(surge);
        up.remove(0).close();
      }
      resolveTo(4, 6);
      TestCluster.awaitWhole(up);
      String note = up.get(0).swarm().records("note", Records.Codec.TEXT).list().get(0).value();
      System.out.println("deployed, with the record " + note);

      assertThatThrownBy(() -> builder(1).clusterId("1pv6kaicd5kcxrv2n8zbrt4wq").start())
          .isInstanceOf(ConflictException.class)
          .hasMessageContaining("is of cluster " + id);

      resolveTo(7, 9);
      List<SwarmNode> switched =
          IntStream.rangeClosed(7, 9)
              .mapToObj(copy -> nodes.own(builder(copy).clusterId(id).start()))
              .toList();
      switched.forEach(each -> TestCluster.awaitTrouble(each, "configured cluster " + id));
      assertThat(switched).noneMatch(SwarmNode::isMember);
      System.out.println("the switched copies wait");
    }

    private SwarmNodeBuilder builder(int copy) {
      return nodes
          .builder("copy" + copy)
          .listen("127.0.7." + copy + ":" + port)
          .members("app.test:" + port, 3)
          .failover(Duration.ofSeconds(12))
          .secret(TestCluster.SECRET);
    }

    private void resolveTo(int first, int last) throws IOException {
      List<String> lines =
          IntStream.rangeClosed(first, last).mapToObj(n -> "127.0.7." + n + " app.test").toList();
      Files.move(
          Files.write(root.resolve("hosts.next"), lines),
          root.resolve("hosts"),
          StandardCopyOption.ATOMIC_MOVE);
    }
  }
}
