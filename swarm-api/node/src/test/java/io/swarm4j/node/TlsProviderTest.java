package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import io.swarm4j.raft.internal.ratis.TlsProvider;
import io.swarm4j.testing.Repetitions;
import io.swarm4j.testing.Surroundings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the choice of the TLS implementation. A system property makes it, so each case has a JVM.
 */
@Tag("slow")
@Timeout(180)
@Tag("jvms")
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

  static List<String> applicationSettings() {
    List<String> all =
        List.of(
            "jdk.tls.client.protocols=TLSv1.2 jdk.tls.server.protocols=TLSv1.2"
                + " jdk.tls.client.cipherSuites=TLS_RSA_WITH_AES_128_CBC_SHA"
                + " jdk.tls.server.cipherSuites=TLS_RSA_WITH_AES_128_CBC_SHA"
                + " jdk.tls.namedGroups=secp256r1 jdk.tls.server.enableSessionTicketExtension=false",
            "provider=org.conscrypt.OpenSSLProvider",
            "provider=org.bouncycastle.jce.provider.BouncyCastleProvider",
            "jdk.tls.client.protocols=TLSv1.2 swarm4j.tls.provider=boringssl");
    return Repetitions.of(all.subList(0, 2), all);
  }

  @ParameterizedTest
  @MethodSource("applicationSettings")
  void membersWriteWithTheApplicationsTlsSettings(String settings) throws Exception {
    Surroundings.require(
        !settings.contains("conscrypt") || System.getProperty("os.arch").matches("amd64|x86_64"),
        "a processor for which Conscrypt has a native library");

    assertThat(OwnJvm.run(Members.class, root, properties(settings))).contains("3 nodes with");
  }

  static List<String> forbiddingSettings() {
    List<String> all =
        List.of(
            "disabled=TLSv1.3",
            "disabled=TLS_CHACHA20_POLY1305_SHA256,TLS_AES_128_GCM_SHA256,TLS_AES_256_GCM_SHA384",
            "jdk.tls.client.SignatureSchemes=rsa_pss_rsae_sha256");
    return Repetitions.of(all.subList(0, 1), all);
  }

  @ParameterizedTest
  @MethodSource("forbiddingSettings")
  void policyThatForbidsWhatNodesNeedIsAnErrorAtTheStart(String setting) throws Exception {
    assertThat(OwnJvm.run(ForbiddenTls.class, root, properties(setting)))
        .contains(
            "member: this JVM does not allow the TLS that nodes need",
            "join: this JVM does not allow the TLS that nodes need",
            setting.substring(setting.indexOf('=')),
            "a manager without peers works");
  }

  @Test
  void aFormedMemberChecksThePolicyWithoutCreatingAnAuthority() throws Exception {
    try (TestCluster cluster = new TestCluster(root, 3)) {
      cluster.startAll();
    }

    String output =
        OwnJvm.run(ForbiddenTls.class, root, "-Ddisabled=TLSv1.3", "-Xlog:class+load:stdout:none");

    int refusal = output.indexOf("member: this JVM does not allow the TLS that nodes need");
    assertThat(refusal).isPositive().isLessThan(output.indexOf("pki.CertificateAuthority source"));
  }

  private static String[] properties(String settings) {
    return Stream.of(settings.split(" ")).map(each -> "-D" + each).toArray(String[]::new);
  }

  static final class ForbiddenTls {
    public static void main(String[] args) {
      Optional.ofNullable(System.getProperty("disabled"))
          .ifPresent(value -> Security.setProperty("jdk.tls.disabledAlgorithms", value));
      try (TestCluster cluster = new TestCluster(Path.of(args[0]), 3)) {
        cluster.start(0);
      } catch (SwarmException refused) {
        System.out.println("member: " + refused.getMessage());
      }
      try (SwarmNode manager =
              SwarmNode.builder(Path.of(args[0], "m")).listen("127.0.0.1:0").start();
          SwarmNode worker =
              SwarmNode.builder(Path.of(args[0], "w")).listen("127.0.0.1:0").start()) {
        manager.init();
        manager.swarm().secrets().list();
        System.out.println("a manager without peers works");
        worker.join(manager.joinToken(NodeRole.WORKER), manager.address());
      } catch (SwarmException refused) {
        System.out.println("join: " + refused.getMessage());
      }
    }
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

    public static void main(String[] args) throws ReflectiveOperationException {
      String provider = System.getProperty("provider");
      if (provider != null) {
        Security.insertProviderAt(
            Class.forName(provider).asSubclass(Provider.class).getConstructor().newInstance(), 1);
      }
      Set<String> suites = new ConcurrentSkipListSet<>();
      // These events would make Bouncy Castle validate each RSA key in the JDK's trust store, which
      // takes longer than the rest of the test.
      SECURITY_EVENTS.setLevel(provider == null ? Level.FINE : Level.OFF);
      SECURITY_EVENTS.setFilter(event -> {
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
        all.forEach(each ->
            each.swarm()
                .services()
                .create(ServiceSpec.of("s" + all.indexOf(each), "idle").withReplicas(0)));
        int nodes = all.get(2).swarm().nodes().list().size();
        System.out.println(nodes + " nodes with " + TlsProvider.available());
        System.out.println("cipher suites " + suites);
      }
    }
  }
}
