package io.swarm4j;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the SOCKS5 proxy of a swarm with the client of the JDK. */
@Tag("slow")
@Timeout(120)
class ProxyTest {
  private static final int PATIENT = 30_000;
  private static Swarm swarm;

  @BeforeAll
  static void startSwarm() {
    swarm = start("first");
  }

  @AfterAll
  static void closeSwarm() {
    swarm.close();
  }

  private static Swarm start(String greeting) {
    Swarm started =
        Swarm.builder()
            .faults(true)
            .image(
                "db",
                task -> {
                  task.serve(
                      7000,
                      client -> {
                        client
                            .getOutputStream()
                            .write((greeting + " " + task.name() + "\n").getBytes(UTF_8));
                        client.getInputStream().transferTo(client.getOutputStream());
                      });
                  task.awaitStop();
                },
                image -> image.expose(7000))
            .start();
    deploy(started, "shop");
    return started;
  }

  private static void deploy(Swarm target, String stack) {
    String file =
        "services: {db: {image: db, hostname: 'host{{.Task.Slot}}', deploy: {replicas: 2}, networks: {default: {aliases: [store]}}}}";
    target.stacks().deploy(ComposeFile.read("c.yml", file, ComposeOptions.of(stack)));
    target.stacks().awaitConverged(stack, Duration.ofMinutes(1));
  }

  private static Socket connect(Swarm target, String host, int port, int millis)
      throws IOException {
    Socket socket = new Socket(new Proxy(Proxy.Type.SOCKS, target.faults().proxy()));
    socket.connect(InetSocketAddress.createUnresolved(host, port), millis);
    return socket;
  }

  private static String line(Socket socket) throws IOException {
    return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
  }

  private static String greeting(Swarm target, String host) throws IOException {
    try (Socket socket = connect(target, host, 7000, PATIENT)) {
      return line(socket);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "db",
        "DB.",
        "shop_db",
        "store",
        "tasks.db",
        "db.shop_default",
        "store.shop_default"
      })
  void theNamesOfAServiceLeadToItsTasksInTurn(String name) throws IOException {
    assertThat(List.of(greeting(swarm, name), greeting(swarm, name)))
        .containsExactlyInAnyOrder("first shop_db.1", "first shop_db.2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2.db", "host2", "shop-db-2", "shop-db-2.shop_default"})
  void theNamesOfASlotLeadToItsTask(String name) throws IOException {
    assertThat(greeting(swarm, name)).isEqualTo("first shop_db.2");
  }

  @Test
  void swarmsAndStacksWithTheSameNamesDoNotMix() throws IOException {
    try (Swarm other = start("second")) {
      assertThat(greeting(other, "db")).startsWith("second");
      assertThat(greeting(swarm, "db")).startsWith("first");

      deploy(other, "bank");

      assertThatThrownBy(() -> greeting(other, "db")).hasMessageContaining("Host unreachable");
      assertThat(greeting(other, "bank_db")).startsWith("second bank_db");
    }
  }

  @Test
  void onlyOpenPortsOfTasksCanBeReached() {
    int ownPort = swarm.faults().proxy().getPort();

    assertThatThrownBy(() -> connect(swarm, "db", 7001, PATIENT)).hasMessageContaining("refused");
    for (String host : List.of("localhost", "127.0.0.1", "misspelt", "db.ingress")) {
      assertThatThrownBy(() -> connect(swarm, host, ownPort, PATIENT))
          .hasMessageContaining("Host unreachable");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET http://db:7000/", "CONNECT db:7000"})
  void aClientThatSpeaksHttpLearnsThatTheProxyDoesNot(String request) throws IOException {
    try (Socket client = new Socket(Proxy.NO_PROXY)) {
      client.connect(swarm.faults().proxy());
      client.getOutputStream().write((request + " HTTP/1.1\r\nHost: db\r\n\r\n").getBytes(UTF_8));

      assertThat(new String(client.getInputStream().readAllBytes(), UTF_8))
          .startsWith("HTTP/1.1 501 This proxy speaks SOCKS5")
          .contains("Proxy.Type.SOCKS");
    }
  }

  @Test
  void theTasksOfANodeWithoutPowerGiveNoAnswer() {
    try (Swarm other = start("second");
        var dark = other.faults().powerOff("m1")) {
      assertThatThrownBy(() -> connect(other, "db", 7000, 300)).hasMessageContaining("timed out");
    }
  }

  @Test
  void aPartitionStallsOpenAndNewConnections() throws IOException {
    try (Socket open = connect(swarm, "1.db", 7000, PATIENT)) {
      assertThat(line(open)).isNotEmpty();
      try (var partition = swarm.faults().between(Faults.APPLICATION, "db.1").partition()) {
        open.getOutputStream().write("held\n".getBytes(UTF_8));

        assertThatThrownBy(() -> connect(swarm, "1.db", 7000, 300))
            .hasMessageContaining("timed out");
        assertThat(greeting(swarm, "2.db")).isNotEmpty();
        assertThat(open.getInputStream().available()).isZero();
      }
      assertThat(line(open)).isEqualTo("held");
    }
  }
}
