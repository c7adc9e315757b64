package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.SwarmException;
import io.swarm4j.raft.internal.ratis.TlsProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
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
  private static final String CHACHA20 = "TLS_CHACHA20_POLY1305_SHA256";

  @TempDir Path root;

  @Test
  void membersUseChaCha20WithoutTheNativeTlsLibraryByDefault() throws Exception {
    assertThat(OwnJvm.run(Members.class, root, "-Xlog:library"))
        .contains("3 nodes with JDK", "cipher suites [" + CHACHA20 + "]")
        .doesNotContain("tcnative");
  }

  @Test
  void membersUseAesIfTheSecurityPolicyForbidsChaCha20() throws Exception {
    Path policy =
        Files.writeString(root.resolve("java.security"), "jdk.tls.disabledAlgorithms=" + CHACHA20);

    assertThat(OwnJvm.run(Members.class, root, "-Djava.security.properties=" + policy))
        .contains("3 nodes with JDK", "cipher suites [TLS_AES_128_GCM_SHA256]");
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
    /** The JDK reports each completed handshake to this logger. */
    private static final Logger SECURITY_EVENTS = Logger.getLogger("jdk.event.security");

    public static void main(String[] args) {
      Set<String> suites = new ConcurrentSkipListSet<>();
      SECURITY_EVENTS.setLevel(Level.FINE);
      SECURITY_EVENTS.setFilter(
          event -> {
            if (event.getMessage().contains("TLSHandshake")) {
              Stream.of(event.getParameters())
                  .map(String::valueOf)
                  .filter(value -> value.startsWith("TLS_"))
                  .forEach(suites::add);
            }
            return false;
          });
      try (TestCluster cluster = new TestCluster(Path.of(args[0]), 3)) {
        List<SwarmNode> all = cluster.startAll();
        int nodes = all.get(2).swarm().nodes().list().size();
        System.out.println(nodes + " nodes with " + TlsProvider.available());
        System.out.println("cipher suites " + suites);
      }
    }
  }
}
