package io.swarm4j.junit;

import static io.swarm4j.junit.SwarmTest.Containers.ALWAYS;
import static io.swarm4j.junit.SwarmTest.Containers.IF_AVAILABLE;
import static io.swarm4j.junit.TestEngine.get;
import static io.swarm4j.junit.TestEngine.shell;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import com.sun.net.httpserver.HttpServer;
import io.swarm4j.Faults;
import io.swarm4j.Swarm;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.testing.TestJvm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Tests {@link SwarmTest} with containers: programs beside them, mistakes, and what a test leaves.
 */
@Tag("integration")
@Timeout(180)
class ContainerKindTest {
  @RegisterExtension static final TestEngine ENGINE = new TestEngine();

  private static final String FILES = "src/test/resources/io/swarm4j/junit/containers/";

  @TempDir Path folder;

  /** A program that answers with the page of the service {@code web}. */
  public static final class App {
    private App() {}

    public static void main(String[] args) throws IOException {
      HttpServer server = HttpServer.create(new InetSocketAddress(8080), 0);
      server.createContext(
          "/",
          exchange -> {
            try (exchange) {
              byte[] body = ("app saw " + page(URI.create("http://web"))).getBytes(UTF_8);
              exchange.sendResponseHeaders(200, body.length);
              exchange.getResponseBody().write(body);
            }
          });
      server.start();
    }

    static String page(URI uri) throws IOException {
      try (InputStream in = uri.toURL().openStream()) {
        return new String(in.readAllBytes(), UTF_8).strip();
      }
    }
  }

  @SwarmTest(
      containers = IF_AVAILABLE,
      stack = FILES + "mixed.yml",
      freePorts = true,
      properties = "broker.port=${broker:9092}")
  void containersAndProgramsReachEachOtherAndAnAdvertisedPortFollowsItsFreePort(
      Swarm swarm, Faults faults) throws IOException {
    int port = Integer.getInteger("broker.port");
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
      String apiVersions = "000000080012000400000001";
      String metadata = "000000080003000c00000002";
      client.getOutputStream().write(HexFormat.of().parseHex(apiVersions + metadata));
      assertThat(ByteBuffer.wrap(client.getInputStream().readNBytes(21)).getInt(17))
          .isEqualTo(port);
    }

    String callApp = get("app", 8080).replace("timeout 1", "timeout 30");
    assertThat(App.page(swarm.services().uri("mixed_app", 8080))).isEqualTo("app saw served");
    assertThat(shell(swarm, "mixed_web.1", callApp)).isEqualTo("app saw served");

    try (var cut = faults.between("app", "web").partition()) {
      assertThat(shell(swarm, "mixed_web.1", get("app", 8080))).isEmpty();
    }
    assertThat(faults.warnings()).isEmpty();
  }

  @SwarmTest(
      containers = ALWAYS,
      stack = FILES + "habits.yml",
      awaitCompleted = {"setup", "migration"})
  void commonHabitsOfComposeFilesWorkAlsoAfterTheLossOfDisks(Swarm swarm, Faults faults) {
    assertThat(shell(swarm, "habits_tool.1", "echo $BIND"))
        .isEqualTo("{{ GetInterfaceIP \"eth0\" }}");
    assertThat(shell(swarm, "habits_tool.1", "grep scratch /proc/mounts"))
        .startsWith("tmpfs")
        .doesNotContain("noexec");
    assertThat(
            shell(
                swarm,
                "habits_tool.1",
                "while nc -w 1 setup 1 2>&1 | grep -q connect; do :; done; nc setup 1"))
        .as("the name of a service that has exited")
        .contains("bad address");

    shell(swarm, "habits_tool.1", "cd /shared; seq 500 | xargs touch");
    faults.loseDisk("tool");
    faults.loseDisk("db");
    swarm.stacks().awaitConverged("habits", Duration.ofMinutes(1));

    assertThat(shell(swarm, "habits_tool.2", "ls /shared")).isEmpty();
    assertThat(shell(swarm, "habits_sidecar.1", "nc 127.0.0.1 5432 < /dev/null && echo open"))
        .isEqualTo("open");
  }

  @SwarmTest(
      containers = ALWAYS,
      stack = FILES + "modes.yml",
      properties = {"on.host=${host:8080}", "on.bridge=${bridge:8080}"})
  void containersOnTheNetworksOfTheEngineAreReachableAndRefuseFaultsThatCannotApply(
      Swarm swarm, Faults faults) throws IOException {
    for (String mode : List.of("host", "bridge")) {
      URI uri = URI.create("http://localhost:" + Integer.getInteger("on." + mode));
      assertThat(App.page(uri)).isEqualTo("served");
    }
    assertThat(ENGINE.host().shell("ss -Hltn sport = 8080")).isNotEmpty();
    assertThat(shell(swarm, "modes_none.1", "ip -o -4 address").lines()).hasSize(1);

    assertThatThrownBy(() -> faults.isolation("host")).hasMessageContaining("task modes_host.1");

    PrintStream original = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed, true, UTF_8));
    try (var cut = faults.between(Faults.APPLICATION, "host").partition()) {
      assertThat(printed.toString(UTF_8)).contains("direct connections", "remove network_mode");
    } finally {
      System.setErr(original);
    }
  }

  /** The tests that the methods below run on a compose file of their own. */
  static class Fixture {
    @SwarmTest(
        containers = ALWAYS,
        stack = "target/mistaken/compose.yml",
        properties = "proxy.port=${@proxy}")
    void losesAHelper() {
      ENGINE.host().docker("kill", ENGINE.host().docker("ps", "-q", "--filter=name=helper.*db"));
    }

    @SwarmTest(containers = ALWAYS, stack = "target/mistaken/compose.yml")
    void containers() {
      throw new AssertionError("the test has run");
    }

    @SwarmTest(containers = IF_AVAILABLE, stack = "target/mistaken/compose.yml")
    void either() {
      throw new AssertionError("the test has run");
    }
  }

  /**
   * Runs a test of {@link Fixture} on a file with the service {@code db}, and returns its failure.
   */
  private String failureOf(String method, String service, Map<String, String> properties)
      throws IOException {
    Files.createDirectories(Path.of("target/mistaken"));
    Files.writeString(Path.of("target/mistaken/compose.yml"), "services:\n  db: " + service);
    Properties before = (Properties) System.getProperties().clone();
    SummaryGeneratingListener summary = new SummaryGeneratingListener();
    try {
      System.getProperties().putAll(properties);
      LauncherFactory.create()
          .execute(
              LauncherDiscoveryRequestBuilder.request()
                  .selectors(selectMethod(Fixture.class, method))
                  .configurationParameter("swarm4j.reports", folder.toString())
                  .build(),
              summary);
    } finally {
      properties.keySet().forEach(name -> System.setProperty(name, before.getProperty(name)));
    }
    assertThat(ENGINE.objects()).as("what the failed test has left").isEmpty();
    StringWriter text = new StringWriter();
    summary.getSummary().getFailures().get(0).getException().printStackTrace(new PrintWriter(text));
    return text.toString();
  }

  private String failureOf(String service) throws IOException {
    return failureOf("containers", service, Map.of());
  }

  @Test
  @Tag("engines")
  void withoutAnEngineATestFailsOrFallsBackToStandIns() throws IOException {
    Map<String, String> absent = Map.of("DOCKER_HOST", "unix://" + folder.resolve("absent.sock"));

    assertThat(failureOf("containers", "{image: example/absent}", absent))
        .contains("[mistaken_db] cannot run as containers", "absent.sock", "start the engine");
    assertThat(failureOf("either", "{image: example/absent}", absent))
        .contains("apt install absent");
  }

  @Test
  @Tag("engines")
  void anUnknownImageNamesItsService() throws IOException {
    assertThat(failureOf("{image: '127.0.0.1:1/team/db:1'}"))
        .contains("service mistaken_db: image 127.0.0.1:1/team/db:1 cannot be pulled")
        .contains("correct the image's name");
  }

  @Test
  @Tag("engines")
  void aHelperImageThatCannotBeUsedNamesTheSetting() throws IOException {
    String withoutPython =
        ENGINE.host().docker("image", "inspect", "-f", "{{.Id}}", "swarm4j/base");
    for (String image : List.of(withoutPython, "127.0.0.1:1/helper")) {
      assertThat(
              failureOf("containers", "{image: '${BASE}'}", Map.of("swarm4j.helper-image", image)))
          .contains("helper image " + image, "-Dswarm4j.helper-image");
    }
  }

  @Test
  @Tag("engines")
  void aFailingBuildShowsItsOutput() throws IOException {
    assertThat(
            failureOf("{build: {dockerfile_inline: \"FROM ${BASE}\\nRUN expr 40 + 2 && false\"}}"))
        .contains("service mistaken_db: the build of mistaken-db failed", "correct the Dockerfile")
        .contains("\n    42");
  }

  @Test
  @Tag("engines")
  void aTakenPortNamesItsServiceAndTheRemedy() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String ports = "ports: ['" + taken.getLocalPort() + ":80']";
      assertThat(
              failureOf(
                  "{image: '${BASE}', command: httpd -f, stop_signal: SIGKILL, " + ports + "}"))
          .contains("mistaken_db", "" + taken.getLocalPort(), "freePorts = true")
          .doesNotContain("the test has run");
    }
  }

  @Test
  @Tag("engines")
  void aBindMountThatTheEngineCannotSeeNamesItsServiceAndTheRemedy() throws IOException {
    Path source = Files.createDirectory(folder.resolve("hidden"));
    Files.writeString(source.resolve("init.sql"), "");
    ENGINE.hideFromEngine(folder);
    try {
      assertThat(
              failureOf("{image: '${BASE}', command: sleep 99, volumes: ['" + source + ":/init']}"))
          .contains("cannot see " + source + ", which service mistaken_db mounts at /init")
          .contains("pass the files as configs");
    } finally {
      ENGINE.showToEngine(folder);
    }
  }

  @Test
  @Tag("engines")
  void theReportOfAFailedTestHasTheLogsOfTheContainers() throws IOException {
    String service =
        "{image: '${BASE}', command: sh -c 'expr 40 + 2; exec httpd -f', ports: ['80'],"
            + " stop_signal: SIGKILL}";
    assertThat(failureOf(service))
        .contains("the test has run", "mistaken_db.1")
        .containsPattern("\\b42\\R");
  }

  @Test
  @Tag("engines")
  void aTestFailsIfAHelperIsLostMeanwhile() throws IOException {
    String service = "{image: '${BASE}', command: httpd -f, stop_signal: SIGKILL}";
    assertThat(failureOf("losesAHelper", service, Map.of()))
        .contains("because the helper container of mistaken_db.1 has ended");
  }

  /** Runs a container until this JVM is killed. */
  public static final class Victim {
    private Victim() {}

    public static void main(String[] args) throws IOException {
      Swarm swarm = Swarm.builder().containers().start();
      swarm
          .services()
          .create(
              ServiceSpec.of("db", args[0]).withArgs("sleep", "1000").withVolume("data", "/data"));
      swarm.services().awaitConverged("db", Duration.ofMinutes(1));
      System.out.println("running");
      System.in.read();
    }
  }

  @Test
  void theNextRunRemovesWhatAKilledJvmHasLeftButSparesALiveOne() throws Exception {
    Process victim =
        TestJvm.of(Victim.class)
            .options(
                "-DDOCKER_HOST=" + ENGINE.host().uri(), "-Dswarm4j.helper-image=" + ENGINE.image())
            .arguments(ENGINE.image())
            .process()
            .redirectErrorStream(true)
            .start();
    try {
      assertThat(victim.inputReader(UTF_8).lines().anyMatch("running"::equals)).isTrue();
      List<String> ofVictim = ENGINE.objects();
      assertThat(ofVictim).as("three containers, a network and a volume").hasSize(5);

      Swarm.builder().containers().start().close();
      assertThat(ENGINE.objects()).isEqualTo(ofVictim);
    } finally {
      victim.destroyForcibly().waitFor();
    }

    Swarm.builder().containers().start().close();
    assertThat(ENGINE.objects()).isEmpty();
  }
}
