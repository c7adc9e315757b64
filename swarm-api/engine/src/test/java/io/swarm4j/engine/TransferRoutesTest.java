package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.RuntimeFactory;
import io.swarm4j.Swarm;
import io.swarm4j.docker.DockerRuntime;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.PullPolicy;
import io.swarm4j.engine.internal.TaskContainers;
import io.swarm4j.event.AuditEvent;
import io.swarm4j.model.Mount;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ScopeRole;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.testing.DockerHosts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code docker cp} and the routes that transfer volumes, at a manager with two engines. */
@Tag("integration")
@Timeout(120)
class TransferRoutesTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(2);

  private static final Map<String, Caller> TOKENS = new ConcurrentHashMap<>();
  private static Swarm swarm;
  private static EngineApi api;
  private static EngineApi ofTenants;

  @TempDir static Path sockets;
  @TempDir Path folder;

  @BeforeAll
  static void start() {
    swarm =
        Swarm.builder()
            .workers(1)
            .network(false)
            .runtime("m1", onHost(0))
            .runtime("w1", onHost(1))
            .access(access ->
                access.command().contains("/closed")
                    ? Optional.of("that is closed")
                    : Optional.empty())
            .start();
    api =
        EngineApi.of(swarm, "m1")
            .engine(EngineAddress.of(HOSTS.host(0).uri()))
            .unixSocket(sockets.resolve("api"))
            .start();
    ofTenants =
        EngineApi.of(swarm, "m1")
            .openTcp(TenantFixture.ANY_PORT)
            .tokens(token -> Optional.ofNullable(TOKENS.get(token)))
            .start();
    swarm.scopes().create("acme", ScopeQuota.NONE);
    TOKENS.put("ann", new Caller("ann", "acme", ScopeRole.ADMINISTER));
  }

  @AfterAll
  static void stop() {
    ofTenants.close();
    api.close();
    swarm.close();
  }

  private static RuntimeFactory onHost(int host) {
    return (node, time, loop) ->
        DockerRuntime.builder(time, "transfers/" + node.name())
            .engine(EngineAddress.of(HOSTS.host(host).uri()))
            .pull(PullPolicy.NEVER)
            .build();
  }

  private static ServiceSpec service(String name) {
    return ServiceSpec.of(name, "swarm4j/base")
        .withArgs("sleep", "600")
        .withStopGrace(Duration.ofMillis(100))
        .withMount(Mount.volume(name, "/data"));
  }

  /** Starts a service, and returns the id of its container. */
  private static String run(Swarm scope, ServiceSpec spec) {
    scope.services().apply(spec);
    scope.services().awaitConverged(spec.name(), LIMIT);
    return TaskContainers.id(running(scope, spec.name()));
  }

  private static Task running(Swarm scope, String service) {
    return scope.view().tasksOf(scope.services().get(service).id()).stream()
        .filter(task -> task.state() == TaskState.RUNNING)
        .findAny()
        .orElseThrow();
  }

  /** Runs a line of the shell in the test's folder, with the docker CLI talking to the manager. */
  private String shell(String line) {
    return DockerHosts.run(
            List.of(
                "sh",
                "-ec",
                "cd " + folder + "; export DOCKER_HOST=" + api.hosts().getFirst() + "; " + line))
        .strip();
  }

  private String curl(String arguments) {
    return shell(
        "curl -sS --unix-socket "
            + sockets.resolve("api")
            + " "
            + arguments.replace("@/", "http://node/swarm4j/volumes/"));
  }

  private static HttpResponse<InputStream> send(
      String token, String method, String path, byte[] body)
      throws IOException, InterruptedException {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(
                    URI.create(ofTenants.hosts().getFirst().replace("tcp:", "http:") + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Authorization", "Bearer " + token)
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body))
                .build(),
            HttpResponse.BodyHandlers.ofInputStream());
  }

  @ParameterizedTest
  @ValueSource(strings = {"m1", "w1"})
  void dockerCpCopiesFilesAndFoldersBothWaysAndIsAudited(String node) {
    String id =
        run(swarm, service("cp-" + node).withConstraint("node.hostname==" + node)).substring(0, 12);
    shell(
        "mkdir -p in/sub; echo a > in/a.txt; ln in/a.txt in/sub/b; ln -s a.txt in/l; ln -s l in/m; head -c 9000000 /dev/urandom > in/large");

    shell(
        "docker cp in %1$s:/data/new; docker cp in/a.txt %1$s:/data/one; docker cp in/. %1$s:/data"
            .formatted(id));
    shell(
        "docker cp %1$s:/data/new whole; docker cp %1$s:/data/new/. contents; docker cp %1$s:/ root"
            .formatted(id));

    shell(
        "diff -r in whole; diff -r in contents; diff -r in root/data/new; cmp in/large root/data/large");
    assertThat(
            shell(
                "docker cp %1$s:data/one one; docker cp -L %1$s:/data/m m; test ! -L m; cat one m"
                    .formatted(id)))
        .isEqualTo("a\na");
    assertThat(shell("docker cp " + id + ":/none . 2>&1 || true"))
        .contains("no file or folder /none");
    assertThat(
            shell(
                "docker cp "
                    + id.substring(0, node.equals("m1") ? 8 : 12)
                    + ":/closed . 2>&1 || true"))
        .contains("that is closed");
    assertThat(swarm.audit().events())
        .filteredOn(event ->
            event instanceof AuditEvent.TransferStarted
                && event.taskName().startsWith("cp-" + node))
        .isNotEmpty()
        .allMatch(event -> event.actor().equals("root"));
  }

  @Test
  void operatorMovesArchivesAndRestoresATenantsVolume() {
    Swarm acme = swarm.scopes().open("acme");
    run(acme, service("db"));
    String other = swarm.nodes().get("m1").id().equals(running(acme, "db").nodeId()) ? "w1" : "m1";
    shell("echo a > a");
    acme.tasks().copyTo(running(acme, "db").id().toString(), folder.resolve("a"), "/data/a");

    assertThat(curl("-XPOST '@/db/move?scope=acme&node=" + other + "'"))
        .isEqualTo("volume acme/db is on node " + other);
    assertThat(curl("-XPOST '@/db/move?scope=acme&node=m1'")).endsWith("is on node m1");
    String id = run(acme, service("db"));
    assertThat(shell("docker cp " + id + ":/closed . 2>&1 || true")).contains("that is closed");
    assertThat(curl("'@/db/archive?scope=acme'")).contains("--pause");
    curl("-f -o db.tar '@/db/archive?scope=acme&pause=1'");
    assertThat(curl("-T db.tar '@/db/archive?scope=acme'")).contains("db.1");

    acme.services().apply(service("db").withReplicas(0));
    acme.services().awaitConverged("db", LIMIT);
    shell("echo b > b; tar -rf db.tar b; head -c 1000 db.tar > short.tar");
    assertThat(curl("-T short.tar '@/db/archive?scope=acme'")).contains("truncated");
    assertThat(curl("-T db.tar '@/db/archive?scope=acme'")).isEqualTo("volume acme/db is restored");
    assertThat(
            HOSTS
                .host(0)
                .docker("exec", run(acme, service("db")), "cat", "/data/a", "/data/b")
                .strip())
        .isEqualTo("a\nb");
  }

  @Test
  void tenantTransfersInItsOwnNameButChoosesNeitherNodeNorScope() throws Exception {
    run(swarm.scopes().open("acme"), service("own"));
    String path = "/swarm4j/volumes/own/archive";

    HttpResponse<InputStream> archive = send("ann", "GET", path + "?pause=1", new byte[0]);
    byte[] tar = archive.body().readAllBytes();

    assertThat(archive.statusCode()).isEqualTo(200);
    assertThat(swarm.audit().events())
        .anyMatch(event -> event.actor().equals("ann") && event.taskName().contains("own"));
    assertThat(send("ann", "PUT", path + "?node=m1", tar).statusCode()).isEqualTo(403);
    assertThat(send("ann", "PUT", path + "?scope=acme", tar).statusCode()).isEqualTo(403);
    assertThat(send("nobody", "PUT", path, new byte[8 << 20]).statusCode()).isEqualTo(401);
  }

  @Test
  void downloadThatBreaksFailsVisibly() throws Exception {
    Swarm acme = swarm.scopes().open("acme");
    String id = run(acme, service("broken"));
    shell("truncate -s 64M large");
    acme.tasks()
        .copyTo(running(acme, "broken").id().toString(), folder.resolve("large"), "/data/large");
    InputStream body =
        send("ann", "GET", "/containers/" + id + "/archive?path=/data", new byte[0]).body();

    acme.services().apply(service("broken").withReplicas(0));
    acme.services().awaitConverged("broken", LIMIT);

    assertThatThrownBy(() -> body.transferTo(OutputStream.nullOutputStream()))
        .isInstanceOf(IOException.class);
  }

  @Test
  void revokedTokenEndsAnUpload() throws IOException {
    String id = run(swarm.scopes().open("acme"), service("revoked"));
    TOKENS.put("bob", new Caller("bob", "acme", ScopeRole.ADMINISTER));
    URI address = URI.create(ofTenants.hosts().getFirst());
    try (Socket socket = new Socket(address.getHost(), address.getPort())) {
      socket
          .getOutputStream()
          .write(
              ("PUT /containers/"
                      + id
                      + "/archive?path=/data HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer bob\r\n"
                      + "Expect: 100-continue\r\nContent-Length: 9999999999\r\n\r\n")
                  .getBytes(UTF_8));
      String interim = "HTTP/1.1 100 Continue\r\n\r\n";
      assertThat(socket.getInputStream().readNBytes(interim.length()))
          .asString()
          .isEqualTo(interim);

      TOKENS.remove("bob");

      assertThat(socket.getInputStream().readAllBytes()).isEmpty();
    }
  }

  @Test
  void pruneKeepsTheStagingVolumeOfARestore() {
    HOSTS.host(0).docker("volume", "create", "x.staged-0123456789ab");

    shell("docker volume prune -af");

    assertThat(HOSTS.host(0).docker("volume", "ls", "-q")).contains("x.staged-0123456789ab");
  }
}
