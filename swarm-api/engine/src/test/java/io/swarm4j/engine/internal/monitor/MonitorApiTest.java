package io.swarm4j.engine.internal.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.Requests;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.SwarmNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the routes of a node's monitor port. */
@Timeout(120)
@Tag("slow")
class MonitorApiTest {
  @TempDir private Path folder;
  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  @AfterEach
  void close() throws Exception {
    while (!open.isEmpty()) {
      open.pop().close();
    }
  }

  private SwarmNode node(String name) {
    SwarmNode node =
        SwarmNode.builder(folder.resolve(name)).hostname(name).listen("127.0.0.1:0").start();
    open.push(node);
    return node;
  }

  private Requests watch(SwarmNode node) {
    MonitorApi api =
        MonitorApi.start(
            NodeSeat.of(node),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            null,
            () -> "swarm_leader 1.0\n");
    open.push(api);
    return new Requests("http://127.0.0.1:" + api.address().getPort());
  }

  private static String text(Requests.Answer answer) {
    return answer.status() + " " + new String(answer.raw().body(), UTF_8).strip();
  }

  private static void await(Requests requests, String path, String expected) {
    while (!text(requests.get(path)).equals(expected)) {
      LockSupport.parkNanos(10_000_000);
    }
  }

  @Test
  void readinessEndpointStatesWhyTheNodeIsNotReady() {
    SwarmNode manager = node("m1");
    Requests ofManager = watch(manager);
    assertThat(text(ofManager.get("/readyz"))).isEqualTo("503 this node is in no swarm");
    assertThat(text(ofManager.get("/healthz"))).isEqualTo("200 ok");

    manager.init();
    SwarmNode worker = node("w1");
    worker.join(manager.joinToken(NodeRole.WORKER), manager.address());
    Requests ofWorker = watch(worker);

    await(ofManager, "/readyz", "200 ok");
    await(ofWorker, "/readyz", "200 ok");

    manager.close();

    await(ofWorker, "/readyz", "503 this node has no session with the leader");
    assertThat(text(ofWorker.get("/healthz"))).isEqualTo("200 ok");
  }

  @Test
  void monitorPortServesNoEndpointThatWritesOrRevealsSecrets() {
    SwarmNode manager = node("m1");
    manager.init();
    Requests requests = watch(manager);

    assertThat(text(requests.get("/metrics"))).isEqualTo("200 swarm_leader 1.0");
    assertThat(requests.get("/").raw().headers().firstValue("Location")).hasValue("dashboard/");
    assertThat(requests.get("/dashboard/").status()).isEqualTo(200);
    assertThat(text(requests.get("/dashboard/tasks/nobody")))
        .isEqualTo("404 task nobody not found");
    assertThat(requests.post("/metrics", "{}").status()).isEqualTo(405);
    for (String path : new String[] {"/services", "/swarm", "/secrets", "/v1.43/info", "/v1.43/"}) {
      assertThat(requests.get(path).status()).as(path).isEqualTo(404);
    }
    assertThat(requests.send("GET", "/metrics", "", "Origin", "http://example.org").status())
        .isEqualTo(403);
  }

  @Test
  void otherMachinesNeedACertificate() {
    SwarmNode node = node("m1");

    assertThatThrownBy(() ->
            MonitorApi.start(NodeSeat.of(node), new InetSocketAddress("0.0.0.0", 0), null, null))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("any other address requires TLS with client certificates");
  }

  @Test
  void anAddressThatIsTakenIsNamedWithTheReason() throws IOException {
    SwarmNode node = node("m1");
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      InetSocketAddress taken = (InetSocketAddress) other.getLocalSocketAddress();

      assertThatThrownBy(() -> MonitorApi.start(NodeSeat.of(node), taken, null, null))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining(taken + " (Address already in use); choose another address");
    }
  }
}
