package io.swarm4j.docker;

import static io.swarm4j.docker.DockerSwarmChecks.call;
import static io.swarm4j.docker.DockerSwarmChecks.deploy;
import static io.swarm4j.docker.DockerSwarmChecks.shell;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Mount;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.Host;
import io.swarm4j.testing.Polling;
import io.swarm4j.testing.TestJvm;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs swarms with {@code docker()}, and with a plain {@link DockerRuntime}, on a real engine. */
@Tag("integration")
class DockerSwarmTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final String HELPER = "swarm4j.helper-image";

  /** An image that no engine has. */
  private static final String MISSING = "sha256:" + "0".repeat(64);

  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(1);

  private static String image;

  private final Host host = HOSTS.host(0);
  @TempDir Path directory;
  private DockerSwarmChecks checks;

  @BeforeAll
  static void makeImage() {
    image = HOSTS.helperImage(HOSTS.host(0));
  }

  @BeforeEach
  void chooseHelper() {
    checks = new DockerSwarmChecks(host.uri(), image, directory);
    System.setProperty(HELPER, image);
  }

  @AfterEach
  void forgetHelper() {
    System.clearProperty(HELPER);
  }

  static List<String> allChecks() {
    return Stream.of(DockerSwarmChecks.class.getDeclaredMethods())
        .filter(method ->
            Modifier.isPublic(method.getModifiers())
                && !Modifier.isStatic(method.getModifiers())
                && method.getReturnType() == void.class)
        .map(Method::getName)
        .sorted()
        .toList();
  }

  @Test
  void everythingWorksOnTheEnginesHostWithoutAHelperImage() {
    assertThatCode(
            () -> DockerHosts.run(onHost(DockerSwarmChecks.class).arguments(allChecks()).command()))
        .doesNotThrowAnyException();
  }

  private TestJvm onHost(Class<?> main) {
    return TestJvm.of(main)
        .under(List.of("nsenter", "--net=" + host.network()))
        .options("-D" + HELPER + "=" + MISSING)
        .arguments(host.uri(), image, directory.toString());
  }

  @Tag("engines")
  @ParameterizedTest
  @MethodSource("allChecks")
  void everythingWorksWithoutARouteToTheContainers(String check) {
    assertThatCode(() -> checks.run(check)).doesNotThrowAnyException();
  }

  @Tag("engines")
  @Test
  void secretsAreCopiedToAnEngineThatCannotSeeThisMachinesMemory() throws IOException {
    String engine = Files.readString(host.socket().resolveSibling("dockerd.pid")).strip();
    DockerHosts.run(
        List.of("nsenter", "-m", "-t", engine, "mount", "-t", "tmpfs", "none", "/dev/shm"));
    try {
      assertThatCode(() -> checks.run("secretsAndConfigsHaveTheirOwnersAndModes"))
          .doesNotThrowAnyException();
    } finally {
      DockerHosts.run(List.of("nsenter", "-m", "-t", engine, "umount", "/dev/shm"));
    }
  }

  @Tag("engines")
  @Test
  void portAnswersAgainAfterItsHelperWasRemoved() {
    try (Swarm swarm = checks.builder().start()) {
      deploy(swarm, checks.server("web").withPort(0, 80));
      URI uri = swarm.services().uri("web", 80);

      host.docker("kill", host.docker("ps", "-q", "--filter=label=io.swarm4j.helper"));

      Polling.until(
          "an answer",
          () ->
              DockerHosts.run(
                      List.of(
                          "sh",
                          "-c",
                          "busybox nc " + uri.getHost() + " " + uri.getPort() + " || true"))
                  .equals("web"));
    }
  }

  @Tag("engines")
  @Test
  void missingHelperImageFailsATaskWithAPortAndNamesTheRemedy() {
    System.setProperty(HELPER, MISSING);
    try (Swarm swarm = checks.builder().start()) {
      swarm
          .services()
          .apply(
              checks
                  .server("web")
                  .withPort(0, 80)
                  .withRestart(RestartPolicy.RestartCondition.NONE));

      assertThatThrownBy(() -> swarm.services().awaitConverged("web", LIMIT))
          .hasMessageContainingAll("no route", HELPER);
    }
  }

  @Tag("engines")
  @Test
  void onlyNetworksThatAreNotInternalReachNamesAndAddressesOutside() throws IOException {
    InetAddress outside =
        InetAddress.getByName(host.shell("ip route | awk '/^default/ {print $3}'"));
    try (DatagramSocket names = new DatagramSocket(53, outside);
        ServerSocket server = new ServerSocket(0, 9, outside);
        Swarm swarm = checks.builder().start()) {
      new Thread(() -> answerEachQueryWithOwnAddress(names)).start();
      swarm.networks().apply(NetworkSpec.overlay("open"));
      swarm.networks().apply(NetworkSpec.overlay("closed").withInternal(true));
      deploy(
          swarm,
          checks.server("app").withNetwork("open"),
          checks.server("vault").withNetwork("closed"));
      String lookup = "nslookup -type=a payments.test";
      String connect =
          "python3 -c \"import socket; socket.create_connection((b'%s', %s), 2)\" && echo connected"
              .formatted(outside.getHostAddress(), server.getLocalPort());

      assertThat(shell(swarm, "app.1", lookup)).contains("Address: " + outside.getHostAddress());
      assertThat(shell(swarm, "vault.1", lookup))
          .doesNotContain("Address: " + outside.getHostAddress());
      assertThat(shell(swarm, "app.1", connect)).isEqualTo("connected");
      assertThat(shell(swarm, "vault.1", connect)).doesNotContain("connected");
    }
  }

  private static void answerEachQueryWithOwnAddress(DatagramSocket names) {
    try {
      while (true) {
        DatagramPacket query = new DatagramPacket(new byte[512], 512);
        names.receive(query);
        ByteBuffer answer = ByteBuffer.allocate(600).put(query.getData(), 0, query.getLength());
        answer.putShort(2, (short) 0x8180).putShort(6, (short) 1);
        answer
            .put(HexFormat.of().parseHex("c00c00010001000000000004"))
            .put(names.getLocalAddress().getAddress());
        names.send(new DatagramPacket(answer.array(), answer.position(), query.getSocketAddress()));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  @Test
  void detachWithoutADataDirectoryIsRefusedAndChangesNothing() {
    try (Swarm swarm = checks.builder().start()) {
      assertThatThrownBy(swarm::detach)
          .isInstanceOf(ConflictException.class)
          .hasMessageContaining("dataDirectory");
      assertThat(swarm.networks().apply(NetworkSpec.overlay("back")).name()).isEqualTo("back");
    }
  }

  @Test
  void missingEngineFailsTheStartWithTheRemedy() {
    Swarm.Builder builder =
        new DockerSwarmChecks("unix://" + directory.resolve("none"), image, directory).builder();

    assertThatThrownBy(builder::start)
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("start the engine");
  }

  /** Starts a writer in a swarm without a data directory, and ends the JVM without closing. */
  static final class Dies {
    public static void main(String[] args) {
      DockerSwarmChecks checks = new DockerSwarmChecks(args[0], args[1], Path.of(args[2]));
      Swarm swarm = checks.builder().start();
      swarm.networks().apply(NetworkSpec.overlay("back"));
      swarm.secrets().apply(SecretSpec.of("key", "one"));
      deploy(
          swarm,
          checks
              .server("db")
              .withNetwork("back")
              .withVolume("orphan", "/data")
              .withMount(Mount.volume("unused", "/cache").withSource(null))
              .withSecret("key"));
      java.lang.Runtime.getRuntime().halt(0);
    }
  }

  @Tag("engines")
  @Test
  void startRemovesTheContainersNetworksAndSecretsOfADeadSwarmButNotItsVolumes() {
    try (Swarm living = checks.builder().start();
        Warnings warnings = new Warnings()) {
      living.secrets().apply(SecretSpec.of("key", "two"));
      deploy(living, checks.server("web").withSecret("key"));
      DockerHosts.run(onHost(Dies.class).command());
      assertThat(host.docker("ps")).contains("db.1.");
      Path secret = Path.of(mounted("db", "/run/secrets/key", "Source"));
      String unnamed = mounted("db", "/cache", "Name");
      assertThat(secret).exists();

      checks.builder().start().close();

      assertThat(host.docker("ps", "-a")).contains("web.1.").doesNotContain("db.1.");
      assertThat(host.docker("network", "ls")).doesNotContain("swarm-back");
      assertThat(host.docker("volume", "rm", "orphan")).isEqualTo("orphan");
      assertThat(host.docker("volume", "rm", unnamed)).isEqualTo(unnamed);
      assertThat(warnings.containing("unnamed volume"))
          .singleElement()
          .asString()
          .contains(unnamed, "/cache");
      assertThat(secret.getParent().getParent()).doesNotExist();
      assertThat(Path.of(mounted("web", "/run/secrets/key", "Source"))).hasContent("two");
    }
  }

  @Tag("engines")
  @Test
  void startDeletesTheSecretsOfADeadSwarmWhoseContainersAreAlreadyGone() {
    DockerHosts.run(onHost(Dies.class).command());
    Path secret = Path.of(mounted("db", "/run/secrets/key", "Source"));
    host.docker("rm", "--force", "--volumes", containerOf("db"));
    host.docker("volume", "rm", "orphan");
    assertThat(secret).exists();

    checks.builder().start().close();

    assertThat(secret).doesNotExist();
  }

  private String containerOf(String service) {
    return host.docker("ps", "-q", "--filter=label=com.docker.swarm.service.name=" + service);
  }

  /** Returns a field of the mount at a path of a service's container. */
  private String mounted(String service, String path, String field) {
    return host.docker(
        "inspect",
        "--format={{range .Mounts}}{{if eq .Destination \""
            + path
            + "\"}}{{."
            + field
            + "}}{{end}}{{end}}",
        containerOf(service));
  }

  private Swarm.Builder plain() {
    return Swarm.builder()
        .runtime((node, time, loop) ->
            DockerRuntime.builder(time, "plain/" + node.name())
                .engine(EngineAddress.of(host.uri()))
                .build());
  }

  @Test
  void plainRuntimeGetsNamesAndKeepsItsBridgeAddressAndDefaultRoute() {
    try (Swarm swarm = plain().start()) {
      swarm.networks().apply(NetworkSpec.overlay("back"));
      deploy(
          swarm, checks.server("db").withNetwork("back"), checks.server("app").withNetwork("back"));

      Subnet bridge = Subnet.parse(host.subnet());
      assertThat(call(swarm, "app.1", "db")).containsExactly("db/db");
      assertThat(bridge.contains(swarm.tasks().get("app.1").status().container().address()))
          .isTrue();
      assertThat(shell(swarm, "app.1", "ip route | awk '/^default/ {print $3}'").lines())
          .singleElement()
          .matches(gateway -> bridge.contains(Ip.parse(gateway)));
    }
    assertThat(host.docker("network", "ls", "-q", "--filter=name=swarm")).isEmpty();
  }

  @Tag("engines")
  @Test
  void exhaustedAddressPoolFailsATaskOfDockerButNotOfAPlainRuntime() {
    host.shell(
        "i=0; while docker -H " + host.uri() + " network create filler$i; do i=$((i+1)); done");
    try (Swarm own = checks.builder().start();
        Swarm plain = plain().start()) {
      ServiceSpec db =
          checks.server("db").withNetwork("back").withRestart(RestartPolicy.RestartCondition.NONE);
      Stream.of(own, plain).forEach(swarm -> swarm.networks().apply(NetworkSpec.overlay("back")));

      deploy(plain, db);
      assertThatThrownBy(() -> deploy(own, db))
          .hasMessageContainingAll("network back", "default-address-pools");
    } finally {
      host.docker("network", "prune", "-f");
    }
  }
}
