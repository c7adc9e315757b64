package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.SwarmNode;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a manager that has lost its quorum still answers requests about its own node. */
@Timeout(120)
@Tag("slow")
class LeaderlessManagerTest {
  private static final JvmImage GREETER =
      task -> {
        task.out().println("hello");
        task.awaitStop();
      };

  @TempDir private Path folder;
  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  private SwarmNode first;
  private SwarmNode second;

  @BeforeEach
  void twoManagersWithATaskOnTheFirst() {
    first = node("m1");
    first.init();
    first.swarm().services().create(ServiceSpec.of("web", "greeter"));
    first.swarm().services().awaitConverged("web", Duration.ofSeconds(60));
    second = node("m2");
    second.join(first.joinToken(NodeRole.MANAGER), first.address());
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  private SwarmNode node(String name) {
    JvmImages images = JvmImages.builder().image("greeter", GREETER).build();
    SwarmNode node =
        SwarmNode.builder(folder.resolve(name))
            .hostname(name)
            .listen("127.0.0.1:0")
            .images(images)
            .start();
    open.push(node);
    return node;
  }

  private Requests serve(EngineApi.Builder builder) {
    EngineApi api = builder.openTcp(new InetSocketAddress("127.0.0.1", 0)).start();
    open.push(api);
    return new Requests(api.hosts().get(0));
  }

  private static void awaitNoLeader(Requests requests) {
    awaitUnready(requests, "no manager leads");
  }

  private static void awaitUnready(Requests requests, String reason) {
    String reasons = "";
    while (!reasons.contains(reason)) { // The test's timeout bounds this loop.
      reasons = new String(requests.get("/readyz").raw().body(), UTF_8);
    }
  }

  @Test
  void theFormerLeaderShowsItsOwnTasksAndTheirOutput() {
    Requests requests = serve(EngineApi.of(NodeSeat.of(first)));

    second.close();
    awaitNoLeader(requests);

    JsonNode listed = requests.get("/containers/json").json();
    String id = listed.at("/0/Id").asText();
    assertThat(id).as("in %s", listed).isNotEmpty();
    byte[] log = requests.get("/containers/" + id + "/logs?stdout=1").raw().body();
    assertThat(new String(log, UTF_8)).contains("hello");
    for (String path : List.of("/version", "/images/json", "/volumes", "/networks", "/system/df")) {
      assertThat(requests.get(path).status()).as(path).isEqualTo(200);
    }
  }

  @Test
  void infoOfAFollowerReportsTheMissingLeader() {
    Requests requests = serve(EngineApi.of(NodeSeat.of(second)));
    assertThat(requests.get("/info").json().at("/Swarm/Error").asText()).isEmpty();

    first.close();
    awaitNoLeader(requests);

    JsonNode swarm = requests.get("/info").json().at("/Swarm");
    assertThat(swarm.at("/Error").asText()).contains("no manager leads");
    assertThat(swarm.at("/ControlAvailable").asBoolean()).isTrue();
    assertThat(swarm.at("/NodeID").asText()).isEqualTo(second.id().toString());
  }

  @Test
  void aManagerWhoseLogHasEndedIsNeitherHealthyNorReady() throws Exception {
    Requests requests = serve(EngineApi.of(NodeSeat.of(second)));

    Files.delete(folder.resolve("m2/raft/member"));

    awaitUnready(requests, "takes no part in the swarm");
    assertThat(requests.get("/readyz").status()).isEqualTo(503);
    assertThat(requests.get("/healthz").status()).isEqualTo(503);
  }

  @Test
  void containerOfAnotherNodeGets503InsteadOf404WithoutALeader() {
    Requests requests = serve(EngineApi.of(NodeSeat.of(second)));
    JsonNode container =
        requests.get("/containers/json?filters=%7B%22scope%22:%5B%22swarm%22%5D%7D").json().get(0);

    first.close();
    awaitNoLeader(requests);

    for (String reference :
        List.of(container.at("/Id").asText(), container.at("/Names/0").asText().substring(1))) {
      var answer = requests.get("/containers/" + reference + "/json");
      assertThat(answer.status()).isEqualTo(503);
      assertThat(answer.json().at("/message").asText()).contains("while no manager leads");
    }
    assertThat(requests.get("/containers/other/json").status()).isEqualTo(404);
  }

  @Test
  void theFirstManagerThatIsBackServesBeforeTheOthersAre() {
    second.close();
    first.close();
    EngineAddress silent = EngineAddress.of("unix://" + folder.resolve("none.sock"));

    Requests requests = serve(EngineApi.of(NodeSeat.of(node("m1"))).engine(silent));

    assertThat(requests.get("/healthz").status()).isEqualTo(200);
    assertThat(requests.get("/readyz").status()).isEqualTo(503);
    assertThat(requests.get("/info").json().at("/Swarm/Error").asText())
        .contains("no manager leads");
  }
}
