package io.swarm4j.programs.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.swarm4j.Faults;
import io.swarm4j.Program;
import io.swarm4j.Swarm;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.io.InputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that injected faults affect unmodified programs. {@link OneAddressTest} runs these tests
 * again with a single loopback address.
 */
@Tag("slow")
class ProgramFaultsTest {
  private static final long TIMEOUT_MILLIS = 200;
  private static final String STACK =
      """
      services:
        client:
          image: peer
          ports: ["7080"]
        server:
          image: peer
          hostname: member
      """;

  private static Swarm swarm;
  private static Faults faults;

  @BeforeAll
  static void deploy() {
    swarm =
        Swarm.builder()
            .workers(1)
            .faults(true)
            .image("peer", Peers.PROGRAM)
            .image("native", Program.command("sleep", "600"))
            .start();
    faults = swarm.faults();
    Peers.deploy(swarm, STACK);
  }

  @AfterAll
  static void close() {
    swarm.close();
  }

  private static String ask(String query) {
    return Peers.ask(swarm, "client", query);
  }

  /**
   * Sends a command, asserts that no response arrives within a short time, and returns the pending
   * response.
   */
  private static CompletableFuture<String> unanswered(String query) {
    CompletableFuture<String> answer =
        CompletableFuture.supplyAsync(() -> ask(query), work -> new Thread(work).start());
    assertThatThrownBy(() -> answer.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    return answer;
  }

  @ParameterizedTest
  @CsvSource({"socket, 7001", "asynchronous, 7003", "datagram, 7005", "connected, 7005"})
  void relaysKeepTheCallersAddress(String client, int port) {
    assertThat(ask(client + ",member," + port)).isEqualTo("member " + ask("address") + " " + port);
  }

  @Test
  void anOutageIsRefusedForAProgramThatWouldLoseItsFiles() {
    swarm.services().create(ServiceSpec.of("plain", "native"));
    swarm.services().awaitConverged("plain", Duration.ofMinutes(1));

    assertThatThrownBy(() -> faults.outage("plain"))
        .hasMessageContainingAll("plain.1 would lose its files", "Compose's meaning");

    // The program may still be stopping when the next test injects its faults.
    faults.serverOnly("plain");
    swarm.services().remove("plain");
  }

  @Test
  void aFaultWithTheApplicationCoversAServerOfTheTest() throws IOException {
    HttpServer mock =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    mock.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 4);
            exchange.getResponseBody().write("mock".getBytes(UTF_8));
          }
        });
    mock.start();
    try {
      String query = "/?url,host.docker.internal," + mock.getAddress().getPort();
      URI slot = swarm.services().uri("client.1", Peer.HTTP).resolve(query);
      try (var reset = faults.between(Faults.APPLICATION, "client").reset();
          InputStream answer = slot.toURL().openStream()) {
        assertThat(answer).asString(UTF_8).contains("Exception");
      }
      try (InputStream answer = slot.toURL().openStream()) {
        assertThat(answer).asString(UTF_8).isEqualTo("mock");
      }
    } finally {
      mock.stop(0);
    }
  }

  @Test
  void datagramsReachAServerOfTheTestThroughTheRelays() throws IOException {
    try (var mock = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      mock.setSoTimeout((int) Peers.LIMIT.toMillis());
      CompletableFuture<String> answer =
          unanswered("connected,host.docker.internal," + mock.getLocalPort());
      DatagramPacket packet = new DatagramPacket(new byte[100], 100);
      mock.receive(packet);
      packet.setData("mock".getBytes(UTF_8));
      mock.send(packet);

      assertThat(answer).succeedsWithin(Peers.LIMIT).asString().startsWith("mock");
    }
  }

  @Test
  void aPortThatIsClosedStillRefuses() {
    assertThat(ask("socket,member,7999")).startsWith("java.net.ConnectException");
  }

  @Test
  void connectionsWaitForTheEndOfAPartition() {
    CompletableFuture<String> direct;
    CompletableFuture<String> balanced;
    try (var cut = faults.between("client", "server").partition()) {
      direct = unanswered("socket,member,7001");
      balanced = unanswered("http,server,7080");
    }
    assertThat(direct).succeedsWithin(Peers.LIMIT).asString().startsWith("member ");
    assertThat(balanced).succeedsWithin(Peers.LIMIT).asString().startsWith("member ");
  }

  @Test
  void datagramsAreDelayedByLatencyAndLostInAPartition() {
    CompletableFuture<String> delayed;
    try (var slow = faults.between("client", "server").latency(Peers.LIMIT)) {
      delayed = unanswered("datagram,server,7005");
    }
    assertThat(delayed).succeedsWithin(Peers.LIMIT).asString().startsWith("member ");

    try (var cut = faults.cut("server", "client")) {
      var unused = unanswered("connected,member,7005");
    }
    assertThat(ask("datagram,member,7005")).startsWith("member ");
  }

  @Test
  void aFrozenProgramAnswersWhenTheLastFreezeHasEnded() {
    CompletableFuture<String> answer;
    try (var outer = faults.freeze("server")) {
      faults.freeze("server.1").close();
      answer = unanswered("socket,member,7001");
    }
    assertThat(answer).succeedsWithin(Peers.LIMIT).asString().startsWith("member ");
  }

  @Test
  void singleSlotCanBeAddressedByItsName() throws IOException {
    URI uri = swarm.services().uri("server.1", Peer.HTTP).resolve("/?address");
    try (InputStream direct = uri.toURL().openStream();
        Socket socket = swarm.services().connect("server.1", Peer.HTTP)) {
      assertThat(direct).asString(UTF_8).isNotEmpty().isNotEqualTo(ask("address"));
      assertThat(socket.isConnected()).isTrue();
    }
    assertThatThrownBy(() -> swarm.services().uri("server.2", Peer.HTTP))
        .hasMessageContaining("server.2");
  }

  @Test
  void aNativeProgramRefusesOnlyTheFaultsThatItCouldCross() {
    String file = STACK + "  native: {image: native, environment: {SERVER: 'server:7080'}}\n";
    Peers.deploy(swarm, file);

    assertThatThrownBy(() -> faults.between("native", "server").partition())
        .isInstanceOf(ConflictException.class)
        .hasMessageContainingAll(
            "task s_native.1 to s_server.1",
            "its variable SERVER names server",
            "native program",
            "serverOnly(\"s_native\")");
    faults.between("native", "client").partition().close();
    faults.isolation("client").close();
    // This is allowed, because the traffic passes through the balancer.
    faults.isolation("server").close();
    faults.freeze("native").close();
    faults.kill("native");

    assertThat(
            swarm.history().ofService("s_native").toString() + swarm.history().ofTask("s_native.1"))
        .contains("137");
    swarm.services().remove("s_native");
  }
}
