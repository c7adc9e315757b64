package io.swarm4j.junit;

import static io.swarm4j.junit.TestEngine.get;
import static io.swarm4j.junit.TestEngine.shell;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.testing.Polling;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks the containers of a swarm without faults, which normally have no helpers. This JVM is not
 * on the engine's host, so its connections pass through the helper of a network.
 */
@Tag("integration")
@Timeout(300)
class ContainersWithoutFaultsTest {
  @RegisterExtension static final TestEngine ENGINE = new TestEngine();

  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** A server that opens its port late. */
  private static final String SERVER =
      """
      x-server: &server
        image: ${BASE}
        command: [sh, -c, "sleep 1; hostname > /tmp/index.html; exec httpd -f -h /tmp"]
        stop_signal: SIGKILL
        restart: always
      """;

  private static Stack stack(String name, String file) {
    ComposeOptions options =
        ComposeOptions.builder(name)
            .containers(true)
            .environment(Map.of("BASE", ENGINE.image()))
            .build();
    return ComposeFile.read("compose.yml", SERVER + file, options);
  }

  private static Swarm start() {
    return Swarm.builder().workers(1).containers().start();
  }

  private static void deploy(Swarm swarm, String file) {
    swarm.stacks().deploy(stack("shop", file));
    swarm.stacks().awaitConverged("shop", LIMIT);
  }

  /** Returns what the running helpers are for. */
  private static List<String> helpers() {
    return ENGINE
        .host()
        .docker("ps", "--filter=name=helper", "--format={{.Names}}")
        .lines()
        .map(name -> name.replaceFirst(".*helper\\d+-", ""))
        .toList();
  }

  private static String page(Swarm swarm, String service) throws IOException {
    return ContainerKindTest.App.page(swarm.services().uri(service, 80));
  }

  /** Makes the container of a service exit, and waits until its next task is ready. */
  private static void restart(Swarm swarm, String service) {
    Task former = newest(swarm, service);
    exit(former);
    awaitSuccessor(swarm, service, former);
  }

  private static void exit(Task task) {
    ENGINE.host().docker("kill", task.status().container().id());
  }

  private static void awaitSuccessor(Swarm swarm, String service, Task former) {
    Polling.until(
        "the next task of " + service,
        () -> {
          Task task = newest(swarm, service);
          return !task.id().equals(former.id()) && task.state() == TaskState.RUNNING;
        });
    swarm.services().awaitConverged(service, LIMIT);
  }

  private static Task newest(Swarm swarm, String service) {
    return swarm.services().tasks(service).stream()
        .max(Comparator.comparingLong(Task::generation))
        .orElseThrow();
  }

  @Test
  void containersShareOneHelperAndAreReadyWhenTheirPortsAnswer() throws IOException {
    String file =
        """
        services:
          web: {<<: *server, ports: ["80"]}
          db: {<<: *server, ports: ["80"]}
          echo:
            <<: *server
            command: [python3, -c, "import socket; s = socket.socket(type=2); s.bind(('', 7)); s.sendto(*s.recvfrom(9)); s.recv(1)"]
            healthcheck: {test: "grep :0007 /proc/net/udp", interval: 200ms, retries: 300}
            ports: ["7/udp"]
        """;
    try (Swarm swarm = start();
        DatagramSocket socket = new DatagramSocket()) {
      deploy(swarm, file);

      assertThat(page(swarm, "shop_web")).isEqualTo("shop-web-1");
      assertThat(page(swarm, "shop_db")).isEqualTo("shop-db-1");
      assertThat(shell(swarm, "shop_web.1", get("db", 80))).isEqualTo("shop-db-1");
      int port = swarm.services().get("shop_echo").endpoint().ports().getFirst().published();
      socket.setSoTimeout((int) LIMIT.toMillis());
      socket.send(new DatagramPacket(new byte[] {42}, 1, InetAddress.getLoopbackAddress(), port));
      DatagramPacket reply = new DatagramPacket(new byte[1], 1);
      socket.receive(reply);
      assertThat(reply.getData()).containsExactly(42);
      assertThat(helpers()).containsExactlyInAnyOrder("anchor", "network");
      assertThatThrownBy(swarm::faults)
          .hasMessageContainingAll("a parameter of type Faults", "faults(true)");
    }
    assertThat(ENGINE.objects()).isEmpty();
  }

  @Test
  @Tag("engines")
  void aContainerKeepsItsAddressesAndFilesWhileOthersStartDuringItsRestart() throws IOException {
    String file =
        """
        networks: {back: {internal: true}}
        services:
          db: {<<: *server, ports: ["80"], networks: [default, back]}
        """;
    String addresses = "ip -o -4 address | awk '{print $4}' | sort";
    try (Swarm swarm = start()) {
      deploy(swarm, file);
      String before = shell(swarm, "shop_db.1", "touch /kept; " + addresses);
      Task former = newest(swarm, "shop_db");
      List<String> nodes = swarm.view().nodes().stream().map(node -> node.id().toString()).toList();

      // The engine gives the lowest free address to a container that asks for none.
      nodes.forEach(node -> swarm.nodes().availability(node, Availability.PAUSE));
      exit(former);
      List<String> others =
          ENGINE
              .host()
              .docker("network", "ls", "-q", "--filter=label=io.swarm4j.session")
              .lines()
              .map(network ->
                  ENGINE
                      .host()
                      .docker(
                          "run",
                          "-d",
                          "--network",
                          network,
                          "--stop-signal=KILL",
                          ENGINE.image(),
                          "sleep",
                          "1000"))
              .toList();
      try {
        nodes.forEach(node -> swarm.nodes().availability(node, Availability.ACTIVE));
        awaitSuccessor(swarm, "shop_db", former);
        assertThat(shell(swarm, "shop_db.1", "ls /kept > /dev/null && " + addresses))
            .isEqualTo(before)
            .hasLineCount(3);
        assertThat(page(swarm, "shop_db")).isEqualTo("shop-db-1");
      } finally {
        others.forEach(other -> ENGINE.host().docker("rm", "-f", other));
      }

      swarm.services().update("shop_db", spec -> spec.withEnv("RELEASE", "2"));
      swarm.stacks().awaitConverged("shop", LIMIT);
      assertThat(shell(swarm, "shop_db.1", "echo $RELEASE")).isEqualTo("2");
      assertThat(swarm.services().tasks("shop_db"))
          .noneMatch(
              task -> task.generation() > former.generation() && task.state() == TaskState.FAILED);
      assertThat(page(swarm, "shop_db")).isEqualTo("shop-db-1");
    }
  }

  @Test
  @Tag("engines")
  void aPortThatIsBoundOnASecondNetworkIsReachedThere() throws IOException {
    String file =
        """
        networks: {second: {internal: true}}
        services:
          db:
            <<: *server
            command: [sh, -c, "echo bound > /tmp/index.html; exec httpd -f -h /tmp -p $$(python3 -c \\"import socket; print(socket.gethostbyname(b'inner'))\\"):80"]
            ports: ["80"]
            networks: {default: {}, second: {aliases: [inner]}}
        """;
    try (Swarm swarm = start()) {
      deploy(swarm, file);

      assertThat(page(swarm, "shop_db")).isEqualTo("bound");
      assertThat(helpers()).containsExactlyInAnyOrder("anchor", "network", "network");
    }
  }

  @Test
  @Tag("engines")
  void onlyTheServicesThatNeedAHelperGetOne() throws IOException {
    String file =
        """
        networks: {fixed: {ipam: {config: [{subnet: 192.168.76.0/24}]}}}
        services:
          plain: {<<: *server, ports: ["80"]}
          owner: {<<: *server, ports: ["80"]}
          sidecar: {<<: *server, command: sleep 1000, network_mode: "service:owner"}
          placed: {<<: *server, ports: ["80"], networks: [default, fixed]}
          bridged: {<<: *server, ports: ["80"], network_mode: bridge}
        """;
    try (Swarm swarm = start()) {
      deploy(swarm, file);
      Task sidecar = newest(swarm, "shop_sidecar");
      restart(swarm, "shop_owner");

      assertThat(helpers())
          .containsExactlyInAnyOrder(
              "anchor", "network", "shop_owner.1", "shop_placed.1", "shop_bridged.1");
      for (String service : List.of("plain", "owner", "placed", "bridged")) {
        assertThat(page(swarm, "shop_" + service)).isEqualTo("shop-" + service + "-1");
      }
      assertThat(newest(swarm, "shop_sidecar").id()).isEqualTo(sidecar.id());
      assertThat(shell(swarm, "shop_sidecar.1", get("127.0.0.1", 80))).isEqualTo("shop-owner-1");
    }
  }

  @Test
  @Tag("engines")
  void aSidecarThatIsAddedLaterFollowsTheRestartOfItsOwner() {
    String owner = "services:\n  owner: {<<: *server, ports: ['80']}\n";
    try (Swarm swarm = start()) {
      deploy(swarm, owner);
      deploy(
          swarm,
          owner + "  sidecar: {<<: *server, command: sleep 1000, network_mode: 'service:owner'}");
      Task sidecar = newest(swarm, "shop_sidecar");
      assertThat(shell(swarm, "shop_sidecar.1", get("127.0.0.1", 80))).isEqualTo("shop-owner-1");

      restart(swarm, "shop_owner");
      awaitSuccessor(swarm, "shop_sidecar", sidecar);

      assertThat(shell(swarm, "shop_sidecar.1", get("127.0.0.1", 80))).isEqualTo("shop-owner-1");
    }
  }

  @Test
  @Tag("engines")
  void aContainerWithALongNameHasAReverseEntry() {
    String name = "a-folder-that-the-build-server-has-named";
    try (Swarm swarm = start()) {
      swarm.stacks().deploy(stack(name, "services: {notification-dispatch: *server}"));
      swarm.stacks().awaitConverged(name, LIMIT);

      String lookUp =
          "python3 -c \"import socket; print(socket.getnameinfo(('$(hostname -i)', 0), 0)[0])\"";
      assertThat(shell(swarm, name + "_notification-dispatch.1", lookUp)).startsWith(name);
    }
  }

  @SwarmTest(
      containers = SwarmTest.Containers.ALWAYS,
      stack = "src/test/resources/io/swarm4j/junit/containers/mixed.yml",
      freePorts = true)
  @Tag("engines")
  void containersAndProgramsReachEachOther(Swarm swarm) {
    String callApp = get("app", 8080).replace("timeout 1", "timeout 30");

    assertThat(shell(swarm, "mixed_web.1", callApp)).isEqualTo("app saw served");
    assertThat(helpers()).containsExactlyInAnyOrder("anchor", "network", "mixed_app");
  }
}
