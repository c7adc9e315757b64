package io.swarm4j.engine.internal.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.HistoryEntry;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.engine.ApiFixture;
import io.swarm4j.engine.Caller;
import io.swarm4j.engine.ClientCertificates;
import io.swarm4j.engine.DockerCliTest;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.TenantFixture;
import io.swarm4j.engine.TlsOptions;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.model.Node;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ScopeRole;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.testing.DockerCli;
import io.swarm4j.testing.DockerCli.Said;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a client on TCP needs TLS and a certificate from the right authority. */
@Timeout(120)
@Tag("integration")
class TlsCliTest {
  private static final String WORD = "changeit";

  @TempDir static Path folder;
  private static ApiFixture fixture;
  private static EngineApi api;

  static List<Path> clis() {
    return DockerCliTest.clis();
  }

  @BeforeAll
  static void start() throws Exception {
    authority("ca");
    authority("other-ca");
    issue("server", "ca", "-ext", "san=ip:127.0.0.1");
    issue("client", "ca", "-ext", "eku=clientAuth");
    issue("stranger", "other-ca", "-ext", "eku=clientAuth");
    fixture = new ApiFixture();
    TlsOptions tls = new TlsOptions(pem("server"), pem("server.key"), pem("ca"));
    api = EngineApi.of(fixture.swarm, "m1").tls(TenantFixture.ANY_PORT, tls).start();
  }

  @AfterAll
  static void stop() {
    if (api != null) {
      api.close();
      fixture.close();
    }
  }

  private static Path pem(String name) {
    return folder.resolve(name + ".pem");
  }

  private static void keytool(String... arguments) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
  }

  private static String[] store(String name) {
    String file = folder.resolve(name + ".p12").toString();
    return new String[] {"-keystore", file, "-storepass", WORD, "-alias", name};
  }

  private static String[] with(String[] head, String... tail) {
    return Stream.of(head, tail).flatMap(Stream::of).toArray(String[]::new);
  }

  private static void generate(String name, String... more) throws Exception {
    String[] command = {"-genkeypair", "-keyalg", "EC", "-dname", "CN=" + name, "-validity", "2"};
    keytool(with(with(command, store(name)), more));
  }

  private static void authority(String name) throws Exception {
    generate(name, "-ext", "bc:c");
    write(name);
  }

  private static void issue(String name, String authority, String... more) throws Exception {
    generate(name);
    String request = folder.resolve(name + ".csr").toString();
    String signed = folder.resolve(name + ".crt").toString();
    keytool(with(store(name), "-certreq", "-file", request));
    keytool(
        with(
            with(store(authority), "-gencert", "-infile", request, "-outfile", signed, "-rfc"),
            more));
    Files.writeString(pem(name), Files.readString(Path.of(signed)));
    Files.writeString(pem(name + ".key"), key(name));
  }

  private static void write(String authority) throws Exception {
    X509Certificate root = (X509Certificate) load(authority).getCertificate(authority);
    Files.writeString(pem(authority), Certificates.pem(List.of(root)));
  }

  private static String key(String name) throws Exception {
    return Certificates.pem((PrivateKey) load(name).getKey(name, WORD.toCharArray()));
  }

  private static KeyStore load(String name) throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(folder.resolve(name + ".p12"))) {
      store.load(in, WORD.toCharArray());
    }
    return store;
  }

  /** The server's certificate is valid only for 127.0.0.1. */
  @Test
  void anEngineMustBeTheOneThatItsCertificateNames() throws Exception {
    Path files = files("client");
    String right = api.hosts().get(0);
    assertThat(hostname(right, files)).isEqualTo("m1");
    assertThatThrownBy(() -> hostname(right.replace("127.0.0.1", "localhost"), files))
        .hasStackTraceContaining("localhost");
  }

  /**
   * Copies a client's TLS files into a new directory, under the names that Docker clients expect.
   */
  private static Path files(String client) throws Exception {
    Path files = Files.createTempDirectory(folder, client);
    Files.copy(pem("ca"), files.resolve("ca.pem"));
    Files.copy(pem(client), files.resolve("cert.pem"));
    Files.copy(pem(client + ".key"), files.resolve("key.pem"));
    return files;
  }

  private static String metrics(MonitorApi monitor, String client) throws Exception {
    return ask(monitor.address(), "m1.example.org", client, "GET /metrics", "");
  }

  /** Sends a request with a client's certificate, and returns the response. */
  private static String ask(
      InetSocketAddress address, String host, String client, String what, String json)
      throws Exception {
    EngineAddress tls = new EngineAddress(URI.create(api.hosts().get(0)), files(client));
    String request =
        what
            + " HTTP/1.1\r\nHost: "
            + host
            + "\r\nConnection: close\r\n"
            + "Content-Type: application/json\r\nContent-Length: "
            + json.length()
            + "\r\n\r\n"
            + json;
    try (Socket socket =
        Objects.requireNonNull(tls.tls())
            .getSocketFactory()
            .createSocket(address.getAddress(), address.getPort())) {
      socket.setSoTimeout(30_000);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void metricsAreForClientsWithACertificateOfTheRightAuthority() throws Exception {
    TlsOptions tls = new TlsOptions(pem("server"), pem("server.key"), pem("ca"));
    InetSocketAddress address = TenantFixture.ANY_PORT;
    NodeSeat seat = NodeSeat.embedded(fixture.swarm, "m1");
    try (MonitorApi monitor = MonitorApi.start(seat, address, tls, () -> "swarm_leader 1.0\n")) {
      assertThat(metrics(monitor, "client"))
          .startsWith("HTTP/1.1 200")
          .endsWith("swarm_leader 1.0\n");
      assertThatThrownBy(() -> metrics(monitor, "stranger")).isInstanceOf(IOException.class);
    }
  }

  @Test
  void theHistoryNamesAClientByItsCertificate() throws Exception {
    Node node = fixture.swarm.nodes().get("w1");
    String update = "POST /nodes/" + node.id() + "/update?version=" + node.meta().version();
    String paused = "{\"Role\":\"worker\",\"Availability\":\"pause\"}";
    InetSocketAddress address =
        new InetSocketAddress("127.0.0.1", URI.create(api.hosts().get(0)).getPort());
    assertThat(ask(address, "127.0.0.1", "client", update, paused)).startsWith("HTTP/1.1 200");

    assertThat(fixture.swarm.history().ofNode("w1"))
        .filteredOn(entry -> entry.text().equals("is paused"))
        .extracting(HistoryEntry::actor)
        .containsExactly("client");
  }

  @Test
  void theProgramCanGiveItsOwnCertificatesAScopeAndARole() throws Exception {
    fixture.swarm.scopes().create("acme", ScopeQuota.NONE);
    Map<String, Caller> known = new ConcurrentHashMap<>();
    try (EngineApi mapped =
        EngineApi.of(fixture.swarm, "m1")
            .tls(
                TenantFixture.ANY_PORT, new TlsOptions(pem("server"), pem("server.key"), pem("ca")))
            .certificates(
                shown -> Optional.ofNullable(known.get(shown.getSubjectX500Principal().getName())))
            .start()) {
      assertThat(ask(address(mapped), "127.0.0.1", "client", "GET /info", ""))
          .startsWith("HTTP/1.1 401");

      known.put("CN=client", new Caller("ann", "acme", ScopeRole.READ));

      assertThat(ask(address(mapped), "127.0.0.1", "client", "GET /info", ""))
          .contains("\"Name\":\"acme\"");
      assertThat(ask(address(mapped), "127.0.0.1", "client", "GET /swarm", ""))
          .startsWith("HTTP/1.1 403");
    }
  }

  @Test
  void whereTokensAreAcceptedAClientNeedsNoCertificateAndOneWithACertificateNoToken()
      throws Exception {
    try (EngineApi both =
        EngineApi.of(fixture.swarm, "m1")
            .tls(
                TenantFixture.ANY_PORT, new TlsOptions(pem("server"), pem("server.key"), pem("ca")))
            .tokens(token -> Optional.empty())
            .start()) {
      assertThat(ask(address(both), "127.0.0.1", "client", "GET /swarm", ""))
          .startsWith("HTTP/1.1 200");
      // A client does not present a certificate from an authority that the server has not asked
      // for.
      assertThat(ask(address(both), "127.0.0.1", "stranger", "GET /swarm", ""))
          .contains("401", "needs a token");
    }
  }

  @Test
  void anIssuedCertificateKeepsItsLimitsWhereItsAuthorityIsTrustedByAFile() throws Exception {
    ClientCertificates.Issued issued =
        ClientCertificates.of(fixture.swarm)
            .issue(new Caller("ci", "", ScopeRole.READ), Duration.ofDays(1));
    Files.writeString(pem("issuer"), issued.authority());
    Files.writeString(pem("issued"), issued.certificate());
    Files.writeString(pem("issued.key"), issued.key());
    TlsOptions tls = new TlsOptions(pem("server"), pem("server.key"), pem("issuer"));
    InetSocketAddress any = TenantFixture.ANY_PORT;
    NodeSeat seat = NodeSeat.embedded(fixture.swarm, "m1");
    try (EngineApi trusting = EngineApi.of(seat).tls(any, tls).start();
        MonitorApi monitor = MonitorApi.start(seat, any, tls, () -> "")) {
      assertThat(ask(address(trusting), "127.0.0.1", "issued", "GET /services", ""))
          .startsWith("HTTP/1.1 200");
      assertThat(ask(address(trusting), "127.0.0.1", "issued", "GET /swarm", ""))
          .startsWith("HTTP/1.1 403");
      assertThat(metrics(monitor, "issued")).startsWith("HTTP/1.1 403");
    }
  }

  private static InetSocketAddress address(EngineApi served) {
    return new InetSocketAddress(
        TenantFixture.ANY_PORT.getAddress(), URI.create(served.hosts().get(0)).getPort());
  }

  private static String hostname(String host, Path certificates) throws Exception {
    EngineAddress address = new EngineAddress(URI.create(host), certificates);
    try (LocalEngine engine = new LocalEngine("tls", fixture.swarm.time(), address)) {
      return engine
          .read("/info")
          .toCompletableFuture()
          .get(60, TimeUnit.SECONDS)
          .path("Name")
          .asText();
    }
  }

  private Said nodes(Path program, String client) {
    DockerCli.requireInstalled();
    return new DockerCli(program, api.hosts().get(0), folder)
        .run(
            "--tlsverify",
            "--tlscacert",
            pem("ca").toString(),
            "--tlscert",
            pem(client).toString(),
            "--tlskey",
            pem(client + ".key").toString(),
            "node",
            "ls",
            "--format",
            "{{.Hostname}}");
  }

  @ParameterizedTest
  @MethodSource("clis")
  void aClientWithACertificateIsServedAndOthersAreNot(Path program) {
    assertThat(nodes(program, "client").lines()).containsExactlyInAnyOrder("m1", "w1");
    Said stranger = nodes(program, "stranger");
    assertThat(stranger.exit()).isNotZero();
    assertThat(stranger.out()).doesNotContain("m1");
    Said plain = new DockerCli(program, api.hosts().get(0), folder).run("node", "ls");
    assertThat(plain.exit()).isNotZero();
    assertThat(plain.out()).doesNotContain("m1");
  }

  @Test
  void plainTextGetsNoAnswer() throws Exception {
    String[] host = api.hosts().get(0).substring("tcp://".length()).split(":");
    try (Socket socket = new Socket(host[0], Integer.parseInt(host[1]))) {
      socket.setSoTimeout(30_000);
      socket
          .getOutputStream()
          .write("GET /info HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8)).doesNotContain("HTTP");
    }
  }
}
