package io.swarm4j.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Diagnosis;
import io.swarm4j.IdleDataPlane;
import io.swarm4j.Services;
import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.engine.Caller;
import io.swarm4j.engine.ClientCertificates;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Notice;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ScopeRole;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.SwarmNodeBuilder;
import io.swarm4j.server.internal.CommandLineRunner;
import io.swarm4j.server.internal.NodeSocket;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests the commands that an operator sends to a running node. */
@Timeout(120)
@Tag("slow")
class OperatorCommandsTest {
  @TempDir Path folder;

  private SwarmNodeBuilder node(String name) {
    return SwarmNode.builder(folder.resolve(name))
        .hostname(name)
        .listen("127.0.0.1:0")
        .images(JvmImages.builder().image("app", task -> task.awaitStop()).build());
  }

  /** Runs a command, and returns its exit code followed by its output. */
  private String run(String... arguments) {
    StringWriter said = new StringWriter();
    CommandLine line = Main.line();
    line.setOut(new PrintWriter(said, true)).setErr(new PrintWriter(said, true));
    int exit = CommandLineRunner.execute(line, arguments);
    return exit + " " + said.toString().strip();
  }

  @Test
  void aNodeIsExaminedBackedUpAndRestored() {
    String socket = folder.resolve("engine.sock").toString();
    Path file = folder.resolve("backup");
    String saved;
    try (SwarmNode node = node("m1").start();
        EngineApi api = EngineApi.of(NodeSeat.of(node)).unixSocket(Path.of(socket)).start()) {
      assertThat(api.hosts()).hasSize(1);
      assertThat(run("doctor", "--engine", socket)).isEqualTo("1 this node is in no swarm");
      assertThat(run("backup", "--engine", socket, file.toString()))
          .startsWith("1 the node rejected the request: This node is not part of a swarm.");

      node.init();
      node.swarm().services().create(ServiceSpec.of("web", "app"));
      node.swarm().services().awaitConverged("web", Duration.ofSeconds(60));

      assertThat(run("doctor", "--engine", socket)).isEqualTo("0 ok");
      assertThat(run("explain", "--engine", socket).lines())
          .satisfiesExactly(
              m1 -> assertThat(m1).startsWith("0 m1: should run tasks; 1 task running; "),
              web -> assertThat(web).startsWith("web: 1 of 1 running; nothing is left to do"));
      assertThat(run("explain", "--engine", socket, "web.1"))
          .startsWith("0 web.1: should run; is running on m1; nothing is left to do");
      assertThat(run("explain", "--engine", socket, "no/such thing"))
          .isEqualTo(
              "1 the node rejected the request: node, service or task no/such thing not found");
      assertThat(run("finish-upgrade", "--engine", socket)).startsWith("0 the swarm is at ");
      saved = run("backup", "--engine", socket, file.toString());
    }
    assertThat(saved).startsWith("0 SWMKEY-1-");
    assertThat(run("backup", "--show", file.toString()))
        .startsWith("0 Time:")
        .contains("Revision:", "1 nodes, 1 services");
    assertThat(run("backup", "--show", "--key", saved.substring(2), file.toString()))
        .endsWith("the file is intact.");
    try (SwarmNode restored = node("m2").restore(file, saved.substring(2))) {
      assertThat(restored.swarm().services().get("web").name()).isEqualTo("web");
    }
  }

  @Test
  void aHeldReleaseIsAbortedAndPromoted() {
    String socket = folder.resolve("engine.sock").toString();
    try (SwarmNode node = node("m1").start();
        EngineApi api = EngineApi.of(NodeSeat.of(node)).unixSocket(Path.of(socket)).start()) {
      assertThat(api.hosts()).hasSize(1);
      node.init();
      Services services = node.swarm().services();
      ServiceSpec web =
          ServiceSpec.of("web", "app").withUpdate(UpdatePolicy.DEFAULT.withApproval(true));
      services.create(web);
      assertThat(run("promote", "--engine", socket, "web"))
          .isEqualTo(
              "1 the node rejected the request: service web holds no release to promote: update the service first");

      services.apply(web.withEnv("VERSION", "2"));
      assertThat(run("explain", "--engine", socket, "web")).contains("swarm4j promote web");
      assertThat(run("abort", "--engine", socket, "web"))
          .isEqualTo("0 the release of web has been aborted");
      assertThat(services.get("web").spec()).isEqualTo(web);

      services.apply(web.withEnv("VERSION", "3"));
      assertThat(run("promote", "--engine", socket, "web"))
          .isEqualTo("0 the release of web has been promoted");
      assertThat(services.get("web").hold()).isNull();
    }
  }

  @Test
  void aTenantSeesItsQuotaAndDecidesOnItsReleaseWithItsCertificate() {
    Path socket = folder.resolve("run/swarm4j/engine.sock");
    try (SwarmNode node = node("m1").start()) {
      node.init();
      ScopeQuota quota = ScopeQuota.NONE.with(ScopeQuota.Resource.TASKS, 5);
      Services services = node.swarm().scopes().create("acme", quota).services();
      node.swarm().scopes().create("globex", quota);
      for (ScopeRole role : List.of(ScopeRole.DEPLOY, ScopeRole.READ)) {
        ClientCertificates.of(node.swarm())
            .issue(new Caller("ann", "acme", role), Duration.ofDays(1))
            .writeTo(folder.resolve(role.text()));
      }
      try (EngineApi api =
          EngineApi.of(node)
              .unixSocket(socket)
              .tls(new InetSocketAddress("127.0.0.1", 0))
              .start()) {
        String host =
            "--host="
                + api.hosts().stream()
                    .filter(each -> each.startsWith("tcp"))
                    .findAny()
                    .orElseThrow();
        String deploy = "--cert-path=" + folder.resolve("deploy");
        String read = "--cert-path=" + folder.resolve("read");
        ServiceSpec web =
            ServiceSpec.of("web", "app").withUpdate(UpdatePolicy.DEFAULT.withApproval(true));
        services.create(web);

        assertThat(run("quota", host, read))
            .containsIgnoringWhitespaces(
                "0 QUOTA RESOURCE USED LIMIT acme tasks 1 5 acme stored-bytes");
        assertThat(run("quota", host, read, "globex")).contains("only the quota of your own scope");
        assertThat(run("quota", "--engine=" + socket)).contains("acme", "globex");
        assertThat(run("quota", "--engine=" + socket, "globex"))
            .isEqualToIgnoringWhitespace(
                "0 QUOTA RESOURCE USED LIMIT globex tasks 0 5 globex stored-bytes 0 16m");

        services.apply(web.withEnv("VERSION", "2"));
        assertThat(run("promote", host, read, "web"))
            .startsWith("1 ")
            .contains("needs the role deploy");
        assertThat(run("abort", host, deploy, "web"))
            .isEqualTo("0 the release of web has been aborted");
        services.apply(web.withEnv("VERSION", "3"));
        assertThat(run("promote", host, deploy, "web"))
            .isEqualTo("0 the release of web has been promoted");
        assertThat(services.get("web").hold()).isNull();
      }
    }
  }

  @Test
  void usageErrorsNameTheirRemedy() {
    assertThat(run("service", "ls")).contains("run 'docker service'").doesNotContain("certificate");
    assertThat(run("node", "ls")).contains("run 'docker node ls'");
    assertThat(run("node", "--join", "127.0.0.1:2377")).contains("docker swarm join-token");
    assertThat(run("node", "--join")).contains("docker swarm join-token");
    assertThat(run("quota", "--host=unix:///a")).contains("write tcp://HOST:PORT", "--engine");
    assertThat(run("quota", "--host=tcp://127.0.0.1", "--engine=a")).contains("remove one of them");
    assertThat(run("quota", "--host=tcp://127.0.0.1", "--cert-path=" + folder))
        .contains("name the directory with ca.pem, cert.pem and key.pem");
  }

  @Test
  void theDoctorNamesAServiceWhoseNetworkIsFull() {
    String socket = folder.resolve("engine.sock").toString();
    try (SwarmNode node = node("m1").start();
        EngineApi api = EngineApi.of(NodeSeat.of(node)).unixSocket(Path.of(socket)).start()) {
      assertThat(api.hosts()).hasSize(1);
      node.init();
      Swarm swarm = node.swarm();
      swarm.networks().create(NetworkSpecBuilder.builder().name("front").build());
      ServiceSpec web =
          ServiceSpec.of("web", "app").withNetwork("front").withConstraint("node.hostname==none");
      swarm.services().create(web.withName("filler"));
      assertThat(
              swarm.await(
                  view -> !view.networkNamed("front").pools().isEmpty(), Duration.ofSeconds(60)))
          .isTrue();
      // Two virtual addresses and these tasks fill the network. A job's task counts only when it
      // runs.
      swarm.services().scale("filler", 251);
      swarm
          .services()
          .create(
              web.withMode(new ServiceMode.ReplicatedJob(1, 1))
                  .withJob(JobPolicy.AT_ONCE.withOnRequest(true)));
      swarm.jobs().run("web", Map.of());
      assertThat(
              swarm.await(
                  view ->
                      view.tasks().stream()
                          .anyMatch(task -> task.status().reason() instanceof Reason.Allocation),
                  Duration.ofSeconds(60)))
          .isTrue();

      assertThat(run("doctor", "--engine", socket))
          .startsWith("1 service web is waiting: ")
          .contains("front");
    }
  }

  @Test
  void aNoticeChangesNeitherTheDoctorsOutputNorItsExitCode() {
    Path socket = folder.resolve("engine.sock");
    try (SwarmNode node = node("m1").runtime(new WithNotice()).start();
        EngineApi api = EngineApi.of(NodeSeat.of(node)).unixSocket(socket).start()) {
      assertThat(api.hosts()).hasSize(1);
      node.init();
      Swarm swarm = node.swarm();
      StringWriter out = new StringWriter();
      StringWriter err = new StringWriter();
      CommandLine line =
          Main.line().setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));

      assertThat(
              CommandLineRunner.execute(
                  line, new String[] {"doctor", "--engine", socket.toString()}))
          .isZero();
      assertThat(out.toString().lines()).containsExactly("ok");
      assertThat(err.toString().lines()).containsExactly("notice: " + WithNotice.NOTICE);
      assertThat(NodeSocket.ask(socket, "GET", "/swarm4j/doctor")).isEqualTo("ok");

      assertThat(swarm.doctor().check())
          .allMatch(Diagnosis::isHealthy)
          .flatMap(Diagnosis::notices)
          .containsExactly(WithNotice.NOTICE);
    }
  }

  private static final class WithNotice extends IdleDataPlane {
    static final Notice NOTICE =
        new Notice(Notice.Kind.PORT_CLOSED_ON_IPV6, "port 80", "it is closed", "bind it to IPv4");

    @Override
    public CompletionStage<List<Notice>> notices() {
      return CompletableFuture.completedFuture(List.of(NOTICE));
    }
  }

  @Test
  void bothDoctorsReportATaskThatWaitsForItsDataUntilItsVolumeIsReleased() {
    String socket = folder.resolve("engine.sock").toString();
    try (SwarmNode node = node("m1").start();
        SwarmNode worker = node("w1").start();
        EngineApi api = EngineApi.of(NodeSeat.of(node)).unixSocket(Path.of(socket)).start()) {
      assertThat(api.hosts()).hasSize(1);
      node.init();
      worker.join(node.joinToken(NodeRole.WORKER), node.address());
      Swarm swarm = node.swarm();
      Duration limit = Duration.ofMinutes(1);
      ServiceSpec db = ServiceSpec.of("db", "app").withVolume("data", "/data");
      swarm.services().create(db.withConstraint("node.hostname==w1"));
      swarm.services().awaitConverged("db", limit);
      swarm.services().remove("db");
      assertThat(swarm.await(view -> view.tasks().isEmpty(), limit)).isTrue();
      swarm.services().create(db.withConstraint("node.hostname==m1"));

      assertThat(run("doctor", "--engine", socket))
          .startsWith("1 task db.1 waits: volume data is on node w1")
          .contains("swarm4j volume release data@w1");
      assertThat(swarm.doctor().check()).anyMatch(diagnosis -> !diagnosis.isHealthy());

      assertThat(run("volume", "release", "--engine", socket, "data@w1")).startsWith("0 ");
      swarm.services().awaitConverged("db", limit);
      assertThat(run("doctor", "--engine", socket)).isEqualTo("0 ok");
      assertThat(run("volume", "confirm-restore", "--engine", socket))
          .isEqualTo("0 tasks can start with local volumes");
    }
  }

  @Test
  void theDoctorOfAWorkerChecksAndRepairsItsDataPlane() {
    String socket = folder.resolve("engine.sock").toString();
    try (SwarmNode manager = node("m1").runtime(new Damaged()).start();
        SwarmNode worker = node("w1").runtime(new Damaged()).start();
        EngineApi api = EngineApi.of(NodeSeat.of(worker)).unixSocket(Path.of(socket)).start()) {
      assertThat(api.hosts()).hasSize(1);
      manager.init();
      worker.join(manager.joinToken(NodeRole.WORKER), manager.address());

      assertThat(run("doctor", "--engine", socket)).startsWith("1 ").contains("w1: device s4jx1");
      assertThat(run("doctor", "--repair", "--engine", socket)).contains("w1, repaired: device");
      assertThat(run("doctor", "--engine", socket)).doesNotContain("device");
    }
  }

  /** A data plane that reports a missing device until it is repaired. */
  private static final class Damaged extends IdleDataPlane {
    private volatile List<Difference> found = List.of(new Difference("device s4jx1", "up", ""));

    @Override
    public CompletionStage<List<Difference>> diagnose(boolean repair) {
      List<Difference> before = found;
      found = repair ? List.of() : before;
      return CompletableFuture.completedFuture(before);
    }
  }

  @Test
  void versionOptionPrintsTheSameVersionInASubcommand() {
    assertThat(run("--version")).startsWith("0 swarm4j ").isEqualTo(run("doctor", "-V"));
  }

  @Test
  void aWrongOptionIsNotHiddenByTheListOfAll() {
    assertThat(run("node", "--init", "--runtime=dokcer"))
        .isEqualTo(
            "2 Invalid value for option '--runtime': 'dokcer' is not one of in-jvm, process, docker\n"
                + "'swarm4j node --help' lists the options.");
    assertThat(run("doktor"))
        .startsWith("2 Unmatched argument at index 0: 'doktor'")
        .contains("Did you mean: swarm4j doctor");
  }

  @Test
  void aDirectoryWithoutManagerCannotContinueAlone() {
    Path empty = folder.resolve("empty");

    assertThat(run("node", "--runtime=process", "--data=" + empty, "--dry-run"))
        .isEqualTo(
            "1 " + empty + " contains no manager state; specify the data directory of a manager");
  }

  @Test
  void aNodeThatDoesNotRunIsNamedByItsSocket() {
    assertThat(run("doctor", "--engine", "/nowhere/engine.sock"))
        .startsWith("1 no node answers at /nowhere/engine.sock");
  }

  @Test
  void aSecretThatIsNotWhereItShouldBeIsNamedInPlainWords() {
    String data = folder.resolve("m1").toString();

    assertThat(
            run("node", "--data", data, "--runtime=process", "--restore=b", "--key=@/nowhere/key"))
        .startsWith("1 '@/nowhere/key' cannot be read")
        .doesNotContain("\tat ");
    assertThat(run("node", "--data", data, "--runtime=process", "--restore=b", "--key=-"))
        .isEqualTo(
            "1 '-' reads the value from the variable SWARM_BACKUP_KEY, which is not set; set it");
  }

  @Test
  void nodeWithInvalidMonitorOptionsDoesNotStart() {
    Path data = folder.resolve("m1");
    String[] node = {
      "node", "--init", "--runtime=process", "--listen=127.0.0.1:0", "--data=" + data
    };

    assertThat(run(with(node, "--monitor=0.0.0.0:0")))
        .startsWith("1 ")
        .contains("any other address requires TLS with client certificates");
    assertThat(run(with(node, "--monitor-cert=/nowhere/cert.pem")))
        .startsWith("1 ")
        .contains(
            "/nowhere/cert.pem",
            "an address, together with either all or none of --monitor-cert, ");
    assertThat(data).doesNotExist();
  }

  @Test
  void aNodeWhoseSocketCannotBeServedDoesNotStart() throws IOException {
    Path data = folder.resolve("m1");
    Path file = Files.writeString(folder.resolve("notes.txt"), "kept");
    String[] node = {
      "node", "--init", "--runtime=process", "--listen=127.0.0.1:0", "--data=" + data
    };

    assertThat(run(with(node, "--engine=" + file + "/run/engine.sock")))
        .startsWith("1 cannot listen on ")
        .endsWith(file + " is not a directory; choose another path");
    assertThat(run(with(node, "--engine=" + file))).contains("the path is a file, not a socket");
    assertThat(run(with(node, "--engine=/tmp/" + "s".repeat(110))))
        .contains("the path is 115 bytes long; choose a path of at most 107 bytes");
    assertThat(data).doesNotExist();
    assertThat(file).hasContent("kept");
  }

  @Test
  void aBackupThatCannotBeRestoredIsNamedWithTheRemedy() throws IOException {
    Path data = folder.resolve("m1");
    Path file = Files.writeString(folder.resolve("notes.txt"), "no backup, but long enough");
    String key = "--key=SWMKEY-1-" + "A".repeat(43) + "=";
    String[] node = {"node", "--runtime=process", "--data=" + data};

    assertThat(run(with(node, "--restore=" + file)))
        .startsWith("1 ")
        .contains("--key is missing", "the key that was printed with the backup " + file);
    assertThat(run(with(node, key))).contains("--key", "--restore FILE together with --key");
    assertThat(run(with(with(node, key), "--restore=" + file)))
        .isEqualTo(
            "1 "
                + file
                + " is not a backup of a swarm; specify a file that was written by a backup");
    assertThat(run(with(with(node, key), "--restore=/nowhere/backup")))
        .isEqualTo("1 the backup /nowhere/backup does not exist; specify an existing file");
  }

  private static String[] with(String[] arguments, String more) {
    return Stream.concat(Stream.of(arguments), Stream.of(more)).toArray(String[]::new);
  }
}
