package io.swarm4j.junit;

import static io.swarm4j.junit.TestEngine.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Faults;
import io.swarm4j.Logs;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.stream.LogEntry;
import io.swarm4j.stream.LogQuery;
import java.io.IOException;
import java.io.InputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs a compose file as containers without {@link SwarmTest}, and injects faults into them. */
@Tag("integration")
@Timeout(120)
class ComposeAsContainersTest {
  @RegisterExtension static final TestEngine ENGINE = new TestEngine();

  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final String DATAGRAM =
      "python3 -c 'import socket; s = socket.socket(type=socket.SOCK_DGRAM); s.settimeout(1);"
          + " s.sendto(b\"pong\", (b\"echo\", 7)); print(s.recv(9).decode())' 2>&1 | tail -n 1";

  private static Swarm swarm;
  private static Faults faults;

  @BeforeAll
  static void deploy() {
    ComposeOptions options =
        ComposeOptions.builder("shop")
            .containers(true)
            .strict(true)
            .environment(Map.of("BASE", ENGINE.image(), "TOKEN", "hidden"))
            .build();
    Stack stack = ComposeFile.read(TestEngine.file("compose.yml"), options);
    swarm = Swarm.builder().workers(2).containers(stack).faults(true).start();
    faults = swarm.faults();
    swarm.stacks().deploy(stack);
  }

  @BeforeEach
  void awaitStack() {
    faults.heal();
    swarm.stacks().awaitConverged("shop", LIMIT);
  }

  @AfterAll
  static void closingRemovesEverything() {
    swarm.close();
    assertThat(ENGINE.objects()).isEmpty();
  }

  private static String in(String service, String line) {
    return TestEngine.shell(swarm, "shop_" + service + ".1", line);
  }

  @Test
  void anImageIsBuiltWithItsArgumentsItsTargetAndWithoutIgnoredFiles() throws IOException {
    try (InputStream page = swarm.services().uri("shop_store", 80).toURL().openStream()) {
      assertThat(page).hasContent("built");
    }
    assertThat(in("store", "cd /app; find . -type f | sort").lines())
        .containsExactly(
            "./.dockerignore", "./Dockerfile", "./left-out/kept", "./www/index.html", "./www/page");
  }

  @Test
  void servicesReachEachOtherByNameOnlyOnCommonNetworks() {
    assertThat(in("echo", get("store", 80))).isEqualTo("built");
    assertThat(in("echo", get("the-store", 80))).isEqualTo("built");
    assertThat(in("echo", get("store.shop_default", 80))).isEqualTo("built");
    assertThat(in("store", "hostname")).isEqualTo("shop-store-1");
    assertThat(in("echo", get("shop-store-1", 80))).isEqualTo("built");
    assertThat(in("locked", DATAGRAM)).isEqualTo("pong");
    assertThat(in("locked", get("store", 80))).doesNotContain("built");
    assertThat(in("locked", "ip address")).contains("192.168.77.2/24");
  }

  @Test
  void aPublishedUdpPortAnswers() throws IOException {
    int port = swarm.services().get("shop_echo").endpoint().ports().get(0).published();
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.setSoTimeout((int) LIMIT.toMillis());
      socket.send(new DatagramPacket(new byte[] {42}, 1, InetAddress.getLoopbackAddress(), port));
      DatagramPacket reply = new DatagramPacket(new byte[1], 1);
      socket.receive(reply);
      assertThat(reply.getData()).containsExactly(42);
    }
  }

  @Test
  void mountsSecretsAndConfigsAreInPlace() {
    assertThat(in("store", "cat /shared/file /data/motto")).isEqualTo("mounted\ncopied");
    assertThat(in("store", "stat -c '%u %a' /run/secrets/token")).isEqualTo("7 400");
    assertThat(in("store", "df -m /dev/shm")).contains(" 100 ");
    assertThat(in("locked", "cat /run/secrets/token")).isEqualTo("hidden");
    assertThat(in("locked", "touch /file")).contains("Read-only");
  }

  private static void connectThroughProxy(String host, int port, int millis) throws IOException {
    try (Socket socket = new Socket(new Proxy(Proxy.Type.SOCKS, faults.proxy()))) {
      socket.connect(InetSocketAddress.createUnresolved(host, port), millis);
    }
  }

  @Test
  void theProxyReachesANewPortAndEachNameOfANamespaceMeetsItsFaults() throws IOException {
    List<String> names = List.of("sidecar", "store", "the-store", "store.shop_default");
    in("sidecar", "httpd -p 8099");
    for (String name : names) {
      connectThroughProxy(name, 8099, (int) LIMIT.toMillis());
    }

    for (String side : List.of("store", "sidecar")) {
      try (var cut = faults.between(Faults.APPLICATION, side).partition()) {
        for (String name : names) {
          assertThatThrownBy(() -> connectThroughProxy(name, 8099, 150))
              .hasMessageContaining("timed out");
        }
      }
    }
  }

  @Test
  void aSidecarSharesTheNetworkAndTheFaultsOfItsOwner() {
    assertThat(in("sidecar", get("127.0.0.1", 80))).isEqualTo("built");
    try (var cut = faults.isolation("store")) {
      assertThat(in("sidecar", DATAGRAM)).contains("timed out");
    }
    assertThat(in("sidecar", DATAGRAM)).isEqualTo("pong");
    for (String other : List.of("echo", "store")) {
      assertThatThrownBy(() -> faults.between("sidecar", other).partition())
          .isInstanceOf(ConflictException.class)
          .hasMessageContaining("whose network it shares; name shop_store");
    }
  }

  @Test
  void aFreezeStopsAllProcessesOfAContainer() {
    String ticks = "wc -l < /data/ticks";
    String container = running("shop_store").status().container().id();
    try (var frozen = faults.freeze("store")) {
      assertThat(ENGINE.host().docker("inspect", "-f", "{{.State.Status}}", container))
          .isEqualTo("paused");
      assertThat(in("echo", get("store", 80))).isEmpty();
    }
    assertThat(
            in("store", "n=$(" + ticks + "); while [ $n = $(" + ticks + ") ]; do :; done; echo on"))
        .isEqualTo("on");
  }

  private static Task running(String service) {
    return swarm.services().tasks(service).stream()
        .filter(task -> task.state() == TaskState.RUNNING)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void healingWaitsUntilTheManagersKnowOfAKillOnADeadNode() {
    Task killed = running("shop_store");
    faults.kill(swarm.nodes().get(killed.nodeId().toString()).hostname());
    faults.kill("store");

    faults.heal();

    assertThat(swarm.services().tasks("shop_store"))
        .noneMatch(task -> task.id().equals(killed.id()) && task.state() == TaskState.RUNNING);
    awaitStack();
    assertThat(in("echo", get("store", 80))).isEqualTo("built");
  }

  @Test
  void aKilledContainerKeepsItsFilesUntilItLosesItsDisk() {
    String files = "/layer /anonymous/file /data/file";
    in("store", "touch " + files);

    try (var frozen = faults.freeze("store")) {
      faults.kill("store");
    }
    awaitStack();
    assertThat(in("store", "ls " + files + " 2> /dev/null").lines()).hasSize(3);
    try (Logs logs = swarm.tasks().logs(running("shop_store").id().toString(), LogQuery.ALL)) {
      assertThat(logs.stream().map(LogEntry::text))
          .as("the log of the new task")
          .containsExactly("started");
    }

    faults.loseDisk("store");
    awaitStack();
    assertThat(in("store", "ls " + files + " /data/seed 2> /dev/null")).isEmpty();
    assertThat(in("store", "cat /shared/file")).isEqualTo("mounted");
    assertThat(in("echo", get("store", 80))).isEqualTo("built");
  }

  @Test
  void evenAStartFirstUpdateKeepsAnonymousVolumesAndAFixedAddress() {
    UpdatePolicy startFirst =
        UpdatePolicy.builder()
            .order(UpdateOrder.START_FIRST)
            .monitor(Duration.ofMillis(100))
            .build();
    in("store", "touch /layer /anonymous/updated");
    for (String service : List.of("shop_store", "shop_locked")) {
      swarm.services().update(service, spec -> spec.withEnv("RELEASE", "2").withUpdate(startFirst));
    }
    awaitStack();

    assertThat(in("store", "echo $RELEASE; ls /layer /anonymous/updated 2> /dev/null").lines())
        .containsExactly("2", "/anonymous/updated");
    assertThat(in("locked", "echo $RELEASE; ip address"))
        .startsWith("2")
        .contains("192.168.77.2/24");
  }
}
