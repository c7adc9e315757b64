package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarm4j.Records;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class Ipv6ClusterTest {
  @Test
  void membersThatListenOnlyOnIpv6FormAClusterAndSurviveALoss(@TempDir Path root)
      throws IOException {
    assumeTrue(
        NetworkInterface.getByInetAddress(InetAddress.getByName("::1")) != null,
        "the machine has IPv6");
    List<String> addresses =
        TestCluster.freeAddresses(3).stream()
            .map(each -> each.replace("127.0.0.1", "[::1]"))
            .toList();
    try (TestCluster cluster = new TestCluster(root, addresses)) {
      List<SwarmNode> members = cluster.startAll();

      members.get(0).close();
      members.get(1).swarm().records("note", Records.Codec.TEXT).put("first", "kept");

      assertThat(members.get(2).swarm().records("note", Records.Codec.TEXT).list().get(0).value())
          .isEqualTo("kept");
      assertThat(members.get(2).swarm().nodes().list())
          .extracting(node -> node.manager().address())
          .containsExactlyInAnyOrderElementsOf(addresses);
    }
  }
}
