package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.engine.ClientCertificates.Issued;
import io.swarm4j.model.ClientCertificate;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ScopeRole;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.security.internal.Trust;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that client certificates that one manager issues or revokes take effect on all managers.
 */
@Timeout(180)
@Tag("slow")
class ClientCertificatesTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final List<SwarmNode> nodes = new ArrayList<>();
  private static final List<EngineApi> apis = new ArrayList<>();

  @TempDir static Path folder;
  private static Swarm swarm;
  private static ClientCertificates certificates;

  @BeforeAll
  static void start() {
    for (String name : List.of("m1", "m2")) {
      SwarmNode node =
          SwarmNode.builder(folder.resolve(name)).hostname(name).listen("127.0.0.1:0").start();
      nodes.add(node);
      apis.add(EngineApi.of(NodeSeat.of(node)).tls(TenantFixture.ANY_PORT).start());
    }
    SwarmNode first = nodes.get(0);
    first.init();
    nodes.get(1).join(first.joinToken(NodeRole.MANAGER), first.address());
    swarm = nodes.get(1).swarm(); // This node is a follower, so it forwards its writes.
    certificates = ClientCertificates.of(swarm);
  }

  @AfterAll
  static void stop() {
    apis.forEach(EngineApi::close);
    nodes.forEach(SwarmNode::close);
  }

  private static Path issue(String name, String scope, ScopeRole role, Duration life)
      throws IOException {
    Path files = Files.createTempDirectory(folder, "client");
    certificates.issue(new Caller(name, scope, role), life).writeTo(files);
    return files;
  }

  /**
   * Sends a request over TLS with the given client files. The server's certificate and address are
   * verified.
   */
  private static Socket send(EngineApi api, Path files, String request) throws IOException {
    URI address = URI.create(api.hosts().get(0));
    SSLSocket socket =
        (SSLSocket)
            Objects.requireNonNull(new EngineAddress(address, files).tls())
                .getSocketFactory()
                .createSocket(address.getHost(), address.getPort());
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.setSoTimeout(60_000);
    socket
        .getOutputStream()
        .write((request + " HTTP/1.1\r\nConnection: close\r\n\r\n").getBytes(UTF_8));
    return socket;
  }

  private static String ask(EngineApi api, Path files, String request) throws IOException {
    try (Socket socket = send(api, files, request)) {
      return rest(socket.getInputStream());
    }
  }

  private static String rest(InputStream in) throws IOException {
    return new String(in.readAllBytes(), UTF_8);
  }

  @Test
  void aCertificateHoldsAtEveryManagerUntilItIsRevoked() throws IOException {
    swarm.scopes().create("acme", ScopeQuota.NONE).secrets().create(SecretSpec.of("of-acme", "x"));
    swarm.secrets().create(SecretSpec.of("of-the-operator", "x"));
    Path ann = issue("Ann, O=\"Acme\",OU=x", "acme", ScopeRole.READ, DAY);
    Path other = issue("ci", "acme", ScopeRole.DEPLOY, DAY);
    for (EngineApi api : apis) {
      assertThat(ask(api, ann, "GET /secrets"))
          .contains("of-acme")
          .doesNotContain("of-the-operator");
      assertThat(ask(api, ann, "DELETE /secrets/of-acme")).contains("needs the role deploy");
    }

    try (Socket events = send(apis.get(0), ann, "GET /events")) {
      assertThat(new String(events.getInputStream().readNBytes(12), UTF_8)).endsWith("200");
      certificates.revoke("acme", certificates.list("acme").get(0).fingerprint().substring(0, 12));

      for (EngineApi api : apis) {
        assertThat(ask(api, ann, "GET /secrets")).startsWith("HTTP/1.1 401").contains("revoked");
        assertThat(ask(api, other, "GET /secrets")).contains("of-acme");
      }
      // The call returns, so the stream has ended.
      assertThat(rest(events.getInputStream())).contains("chunked");
    }
    assertThat(certificates.list("acme")).extracting(ClientCertificate::name).containsExactly("ci");
  }

  @Test
  void anExpiredCertificateEndsItsStreams() throws IOException {
    swarm.scopes().create("brief", ScopeQuota.NONE);
    Path files = issue("ann", "brief", ScopeRole.READ, Duration.ofSeconds(2));

    // The call returns, so the stream has ended.
    assertThat(ask(apis.get(0), files, "GET /events")).startsWith("HTTP/1.1 ");
    assertThat(ask(apis.get(1), files, "GET /info")).contains("401", "expired at");
  }

  @Test
  void certificateIsInvalidForARecreatedScopeOfTheSameName() throws IOException {
    swarm.scopes().create("again", ScopeQuota.NONE);
    Path files = issue("ann", "again", ScopeRole.ADMINISTER, DAY);

    swarm.scopes().remove("again");
    assertThat(swarm.await(view -> view.scopeNamed("again") == null, TenantFixture.LIMIT)).isTrue();
    swarm.scopes().create("again", ScopeQuota.NONE);

    assertThat(ask(apis.get(0), files, "GET /info")).contains("401", "has been removed");
  }

  @Test
  void anAdministratorOfTheDefaultScopeOperatesTheSwarm() throws IOException {
    Path files = issue("root", "", ScopeRole.ADMINISTER, DAY);

    assertThat(ask(apis.get(1), files, "GET /swarm")).contains("SWMTKN-1-");
    certificates.revoke("", "root");
    assertThat(ask(apis.get(0), files, "GET /swarm")).startsWith("HTTP/1.1 401");
  }

  @Test
  void clientCertificateCannotBeUsedAsANodeOrServerCertificate() throws Exception {
    Issued issued = certificates.issue(new Caller("admin", "", ScopeRole.ADMINISTER), DAY);
    List<X509Certificate> chain = Certificates.parse(issued.certificate() + issued.authority());
    Trust ofNodes = new Trust(Certificates.parse(nodes.get(0).rootCertificate()));

    assertThatThrownBy(() -> ofNodes.verify(chain, swarm.time().now()))
        .isInstanceOf(PermissionDeniedException.class);
    assertThat(chain.get(0).getExtendedKeyUsage())
        .containsExactly("1.3.6.1.5.5.7.3.2"); // This is the OID of clientAuth.
    assertThat(chain.get(0).getBasicConstraints()).isNegative();
    assertThat(issued.toString()).doesNotContain("PRIVATE");
  }

  @Test
  void thatOfAnotherSwarmGetsNoAnswer() throws IOException {
    Path files = Files.createTempDirectory(folder, "stranger");
    String authority = certificates.issue(new Caller("x", "", ScopeRole.READ), DAY).authority();
    try (Swarm other = Swarm.builder().network(false).start()) {
      Issued foreign =
          ClientCertificates.of(other).issue(new Caller("x", "", ScopeRole.ADMINISTER), DAY);
      new Issued(authority, foreign.certificate(), foreign.key()).writeTo(files);
    }

    assertThatThrownBy(() -> ask(apis.get(0), files, "GET /info")).isInstanceOf(IOException.class);
  }

  @Test
  void noneIsLostIfAllManagersIssueAtOnce() {
    swarm.scopes().create("busy", ScopeQuota.NONE);

    IntStream.range(0, 4)
        .mapToObj(n ->
            CompletableFuture.runAsync(
                () ->
                    ClientCertificates.of(nodes.get(n % 2).swarm())
                        .issue(new Caller("c" + n, "busy", ScopeRole.READ), DAY),
                work -> new Thread(work).start()))
        .toList()
        .forEach(CompletableFuture::join);

    assertThat(certificates.list("busy"))
        .extracting(ClientCertificate::name)
        .containsOnly("c0", "c1", "c2", "c3");
  }

  @Test
  void invalidIssueAndRevokeRequestsAreRefused() throws IOException {
    Swarm tenant = swarm.scopes().create("wrong", ScopeQuota.NONE);
    Caller ann = new Caller("ann", "wrong", ScopeRole.READ);
    Path taken = issue("ann", "wrong", ScopeRole.READ, DAY);

    assertThatThrownBy(() -> ClientCertificates.of(tenant))
        .isInstanceOf(PermissionDeniedException.class);
    assertThat(tenant.view().cluster().clientAuthority()).isNull();
    assertThatThrownBy(() -> certificates.issue(ann, Duration.ZERO))
        .isInstanceOf(InvalidSpecException.class);
    assertThatThrownBy(() -> issue("ann", "none", ScopeRole.READ, DAY))
        .isInstanceOf(NotFoundException.class);
    assertThatThrownBy(() -> certificates.revoke("wrong", "bob"))
        .isInstanceOf(NotFoundException.class);
    assertThatThrownBy(() -> certificates.issue(ann, DAY).writeTo(taken))
        .isInstanceOf(ConflictException.class);
  }

  @Test
  void aRestoreReplacesTheJoinTokensAndSuspendsTheCertificatesOfItsBackup() throws IOException {
    Path kept = folder.resolve("kept");
    Path revoked = folder.resolve("revoked");
    Path backup = folder.resolve("backup");
    String key;
    String token;
    try (SwarmNode lost = SwarmNode.builder(folder.resolve("lost")).listen("127.0.0.1:0").start()) {
      lost.init();
      lost.swarm().scopes().create("acme", ScopeQuota.NONE);
      ClientCertificates.of(lost.swarm())
          .issue(new Caller("kept", "", ScopeRole.READ), DAY)
          .writeTo(kept);
      ClientCertificates.of(lost.swarm())
          .issue(new Caller("ann", "acme", ScopeRole.READ), DAY)
          .writeTo(revoked);
      token = lost.joinToken(NodeRole.WORKER);
      key = lost.backup(backup);
    }

    try (SwarmNode node =
            SwarmNode.builder(folder.resolve("restored"))
                .listen("127.0.0.1:0")
                .restore(backup, key);
        EngineApi api = EngineApi.of(node).tls(TenantFixture.ANY_PORT).start()) {
      assertThat(node.joinToken(NodeRole.WORKER)).isNotEqualTo(token);
      assertThat(ask(api, kept, "GET /services")).contains("401", "suspended");
      assertThat(ask(api, revoked, "GET /services")).contains("401", "suspended");
      assertThat(node.swarm().volumes().checkRestore())
          .anyMatch(line -> line.contains("ann of scope acme"));

      ClientCertificates.of(node.swarm()).revoke("acme", "ann");
      node.swarm().volumes().confirmRestore();

      assertThat(ask(api, kept, "GET /services")).contains("200 OK");
      assertThat(ask(api, revoked, "GET /services")).contains("401", "revoked");
    }
  }
}
