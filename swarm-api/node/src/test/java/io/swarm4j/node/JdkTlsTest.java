package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.raft.internal.ratis.TlsProvider;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the fallback to the JDK's TLS. The members run in a separate JVM, because each JVM decides
 * only once whether BoringSSL loads.
 */
@Tag("slow")
@Timeout(180)
class JdkTlsTest {

  @Test
  void membersFormTheirClusterWhereBoringSslDoesNotLoad(@TempDir Path root) throws Exception {
    String without = OwnJvm.JDK_TLS + true;

    assertThat(OwnJvm.run(Members.class, root, without)).contains("3 nodes with JDK");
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
