package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.SwarmException;
import io.swarm4j.raft.internal.ratis.TlsProvider;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the choice of the TLS implementation. A system property makes it, so each case has a JVM.
 */
@Tag("slow")
@Timeout(180)
class TlsProviderTest {
  @TempDir Path root;

  @Test
  void membersDoNotLoadTheNativeTlsLibraryByDefault() throws Exception {
    assertThat(OwnJvm.run(Members.class, root, "-Xlog:library"))
        .contains("3 nodes with JDK")
        .doesNotContain("tcnative");
  }

  @Test
  void membersUseBoringSslOnRequest() throws Exception {
    assertThat(OwnJvm.run(Members.class, root, "-Xlog:library", OwnJvm.tls(false)))
        .contains("3 nodes with OPENSSL", "tcnative");
  }

  @Test
  void nodeDoesNotStartIfTheRequestedLibraryDoesNotLoad() throws Exception {
    String broken = "-Dorg.apache.ratis.thirdparty.io.netty.handler.ssl.noOpenSsl=true";

    assertThat(OwnJvm.run(SingleNode.class, root, OwnJvm.tls(false), broken))
        .contains(
            "refused: the system property swarm4j.tls.provider selects BoringSSL",
            "remove the property");
  }

  @Test
  void nodeDoesNotStartWithAnUnknownProvider() throws Exception {
    assertThat(OwnJvm.run(SingleNode.class, root, "-Dswarm4j.tls.provider=openssl"))
        .contains(
            "refused: the system property swarm4j.tls.provider is 'openssl'; set it to jdk or");
  }

  static final class SingleNode {
    public static void main(String[] args) {
      try {
        SwarmNode.builder(Path.of(args[0], "node")).listen("127.0.0.1:0").start().close();
      } catch (SwarmException refused) {
        System.out.println("refused: " + refused.getMessage());
      }
    }
  }

  static final class Members {
    public static void main(String[] args) {
      try (TestCluster cluster = new TestCluster(Path.of(args[0]), 3)) {
        List<SwarmNode> all = cluster.startAll();
        int nodes = all.get(2).swarm().nodes().list().size();
        System.out.println(nodes + " nodes with " + TlsProvider.available());
      }
    }
  }
}
