package io.swarm4j.programs.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.swarm4j.Swarm;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that a Java program sees the network that it would see in a container. {@link
 * OneAddressTest} runs these tests again with a single loopback address.
 */
@Tag("slow")
class ContainerNetworkTest {
  private static final String STACK =
      """
      services:
        client:
          image: peer
          ports: ["7080"]
          extra_hosts: ["legacy:10.1.2.3"]
        server:
          image: peer
          hostname: "member{{.Task.Slot}}"
          ports: ["7080"]
          deploy: {replicas: 2}
      """;

  private static final CompletableFuture<String> HEARD_IN_JVM = new CompletableFuture<>();
  private static Swarm swarm;

  @BeforeAll
  static void deploy() {
    swarm =
        Swarm.builder()
            .workers(1)
            .image("peer", Peers.PROGRAM)
            .image(
                "caller",
                task -> {
                  try (Socket socket = task.connect("member2", Peer.BLOCKING)) {
                    HEARD_IN_JVM.complete(
                        new String(socket.getInputStream().readAllBytes(), UTF_8));
                  } catch (IOException failure) {
                    HEARD_IN_JVM.completeExceptionally(failure);
                  }
                  task.awaitStop();
                })
            .start();
    Peers.deploy(swarm, STACK);
  }

  @AfterAll
  static void close() {
    swarm.close();
  }

  private static String ask(String query) {
    return Peers.ask(swarm, "client", query);
  }

  @ParameterizedTest
  @CsvSource({
    "socket, 7001",
    "channel, 7002",
    "asynchronous, 7003",
    "socket, 7004",
    "url, 7080",
    "http, 7080",
    "datagram, 7005",
    "connected, 7005"
  })
  void eachKindOfSocketReachesATaskFromTheCallersAddress(String client, int port) {
    String source = ask("address");

    assertThat(ask(client + ",member1," + port)).isEqualTo("member1 " + source + " " + port);
    assertThat(ask(client + ",member2," + port)).isEqualTo("member2 " + source + " " + port);
  }

  @ParameterizedTest
  @CsvSource({
    "socket, 7001",
    "asynchronous, 7003",
    "http, 7080",
    "datagram, 7005",
    "connected, 7005"
  })
  void theNameOfAServiceAnswersAlsoAtPortsThatNothingDeclares(String client, int port) {
    assertThat(ask(client + ",server," + port)).matches("member[12] \\S+ " + port);
  }

  @Test
  void theNameOfAServiceBalances() {
    List<String> answers = List.of(ask("socket,server,7001"), ask("socket,server,7001"));

    assertThat(answers).map(answer -> answer.split(" ")[0]).containsOnly("member1", "member2");
  }

  @ParameterizedTest
  @CsvSource({
    "socket, localhost, 7001",
    "socket, ::1, 7004",
    "channel, 0.0.0.0, 7002",
    "socket, s_client-1, 7001",
    "datagram, 127.0.0.1, 7005"
  })
  void localhostIsTheTaskItself(String client, String host, int port) {
    assertThat(ask(client + "," + host.replace("s_client-1", ask("address")) + "," + port))
        .startsWith("s_client-1 ");
  }

  @Test
  void namesOfTasksStandForTheAddressesOnWhichTheyListen() {
    String first = ask("resolve,member1");
    String second = ask("resolve,2.server");

    assertThat(ask("resolve,tasks.server").split(" ")).containsExactlyInAnyOrder(first, second);
    assertThat(Peers.ask(swarm, "server", "address")).isIn(first, second);
    assertThat(ask("name," + second)).isEqualTo("member2");
    assertThat(ask("resolve,legacy")).isEqualTo("10.1.2.3");
  }

  @Test
  void aNameThatTheSwarmDoesNotKnowIsKeptFromTheMachine() {
    assertThat(ask("resolve,elsewhere.invalid"))
        .startsWith("java.net.UnknownHostException: elsewhere.invalid: no running task or service")
        .contains("Program.withExternalNames");
  }

  @Test
  void aLibraryWithItsOwnResolverGetsTheSameAnswers() {
    assertThat(ask("dns,server")).isEqualTo(ask("resolve,server"));
    assertThat(ask("dns,elsewhere.invalid")).contains("NameNotFoundException");
  }

  @Test
  void aPortThatIsClosedRefuses() {
    assertThat(ask("socket,member1,7999")).startsWith("java.net.ConnectException");
    assertThat(ask("socket,localhost,7999")).startsWith("java.net.ConnectException");
  }

  @Test
  void aPortCanBeBoundOncePerAddress() {
    assertThat(ask("bind,0.0.0.0,7001")).startsWith("java.net.BindException");
    assertThat(ask("bind,127.0.0.1,7004")).startsWith("java.net.BindException");
    assertThat(ask("bind," + ask("address") + ",7004")).isEqualTo("bound 7004");
    assertThat(List.of(ask("bind,0.0.0.0,7010"), ask("bind,0.0.0.0,7010")))
        .containsOnly("bound 7010");
  }

  @Test
  void theMachineIsReachedByTheNameThatDockerHasForIt() throws IOException {
    HttpServer mock =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    mock.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, 4);
          try (exchange) {
            exchange.getResponseBody().write("mock".getBytes(UTF_8));
          }
        });
    mock.start();
    try {
      int port = mock.getAddress().getPort();

      assertThat(ask("url,host.docker.internal," + port)).isEqualTo("mock");
      assertThat(ask("url,localhost," + port)).startsWith("java.net.ConnectException");
    } finally {
      mock.stop(0);
    }
  }

  @Test
  void aJavaTaskReachesAProgramOnAnyOfItsNetworks() {
    ServiceSpec spec = ServiceSpec.of("caller", "caller");
    swarm
        .services()
        .create(
            spec.withTask(
                spec.task().withNetworks(List.of(NetworkAttachmentSpec.of("s_default")))));

    assertThat(HEARD_IN_JVM).succeedsWithin(Peers.LIMIT).asString().startsWith("member2 ");
  }

  @Test
  void noNativePropertyIsSetForShadedCopiesOfNetty() {
    assertThat(ask("property,com.example.shaded.io.netty.transport.noNative")).isEqualTo("true");
    assertThat(ask("property,com.example.other")).isEqualTo("null");
  }
}
