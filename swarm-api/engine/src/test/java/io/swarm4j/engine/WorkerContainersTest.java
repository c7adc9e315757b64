package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.node.SwarmNode;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a worker without a container engine serves the container routes for its own tasks.
 */
@Timeout(120)
@Tag("slow")
class WorkerContainersTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir private Path folder;
  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  private SwarmNode manager;
  private SwarmNode worker;
  private Requests requests;

  @BeforeEach
  void begin() {
    manager = node("m1");
    manager.init();
    worker = node("w1");
    worker.join(manager.joinToken(NodeRole.WORKER), manager.address());
    EngineApi api =
        EngineApi.of(NodeSeat.of(worker)).openTcp(new InetSocketAddress("127.0.0.1", 0)).start();
    open.push(api);
    requests = new Requests(api.hosts().get(0));
    ServiceSpec web = ServiceSpec.of("web", "app");
    manager
        .swarm()
        .services()
        .create(web.withTask(web.task().withPlacement(Placement.constrained("node.hostname==w1"))));
    awaitRunning();
  }

  @AfterEach
  void close() throws Exception {
    while (!open.isEmpty()) {
      open.pop().close();
    }
  }

  private SwarmNode node(String name) {
    JvmImages images =
        JvmImages.builder()
            .image(
                "app",
                task -> {
                  task.out().println("hello");
                  task.awaitStop();
                })
            .build();
    SwarmNode node =
        SwarmNode.builder(folder.resolve(name))
            .hostname(name)
            .listen("127.0.0.1:0")
            .images(images)
            .cluster(ClusterSpec.DEFAULT.withHeartbeatPeriod(Duration.ofMillis(500)))
            .start();
    open.push(node);
    return node;
  }

  /** Waits until the worker's local state has a running task. */
  private void awaitRunning() {
    assertThat(
            worker
                .local()
                .await(
                    view -> view.tasks().stream().anyMatch(t -> t.state() == TaskState.RUNNING),
                    LIMIT))
        .isTrue();
  }

  private JsonNode containers() {
    return requests.get("/containers/json").json();
  }

  @Test
  void workerListsAndInspectsItsOwnTasks() {
    JsonNode only = containers().get(0);

    assertThat(containers()).hasSize(1);
    assertThat(only.at("/Names/0").asText()).startsWith("/web.1.");
    JsonNode whole = requests.get("/containers/" + only.at("/Id").asText() + "/json").json();
    assertThat(whole.at("/State/Status").asText()).isEqualTo("running");
    assertThat(whole.at("/Config/Image").asText()).isEqualTo("app");
    assertThat(requests.get("/images/json").json()).hasSize(1);
    assertThat(requests.get("/info").json().at("/ContainersRunning").asInt()).isEqualTo(1);
  }

  @Test
  void workerServesLogsAndStopsTasksWhileNoManagerIsReachable() throws Exception {
    String id = containers().at("/0/Id").asText();
    manager.close();

    assertThat(containers()).hasSize(1);
    byte[] log = requests.get("/containers/" + id + "/logs?stdout=1").raw().body();
    assertThat(new String(log, UTF_8)).contains("hello");
    assertThat(requests.post("/containers/" + id + "/stop", "").status()).isEqualTo(204);
    assertThat(
            worker.local().await(view -> view.tasks().get(0).state() == TaskState.COMPLETE, LIMIT))
        .isTrue();
    assertThat(containers()).isEmpty();
  }

  @Test
  void aStoppedTaskIsReplacedAndForgotten() {
    String first = containers().at("/0/Id").asText();

    requests.post("/containers/" + first + "/kill", "");
    boolean replaced =
        worker
            .local()
            .await(
                view ->
                    view.tasks().stream().filter(t -> t.state() == TaskState.RUNNING).count() == 1
                        && view.tasks().size() == 2,
                LIMIT);

    assertThat(replaced).isTrue();
    assertThat(containers()).hasSize(1);
    assertThat(containers().at("/0/Id").asText()).isNotEqualTo(first);
    manager.swarm().services().remove("web");
    assertThat(worker.local().await(view -> view.tasks().isEmpty(), LIMIT)).isTrue();
    assertThat(worker.local().view().services()).isEmpty();
  }

  @Test
  void workerRefusesSwarmWideRequestsWith503() {
    for (String path :
        new String[] {
          "/services", "/nodes", "/containers/json?filters=%7B%22node%22%3A%5B%22m1%22%5D%7D"
        }) {
      var answer = requests.get(path);
      assertThat(answer.status()).as(path).isEqualTo(503);
      assertThat(answer.message()).contains("This node is not a swarm manager");
    }
    assertThat(requests.post("/networks/prune", "").status()).isEqualTo(200);
    assertThat(requests.get("/events?since=1&until=1").status()).isEqualTo(200);
  }

  @Test
  void infoOfAWorkerListsTheManagersAddresses() {
    JsonNode swarm = requests.get("/info").json().at("/Swarm");

    assertThat(swarm.at("/RemoteManagers/0/Addr").asText()).isEqualTo(manager.address());
    assertThat(swarm.at("/NodeAddr").asText()).isNotEmpty();
  }

  @Test
  void aWorkerThatIsPromotedKnowsTheWholeSwarm() {
    manager.swarm().nodes().update("w1", spec -> spec.withRole(NodeRole.MANAGER));

    boolean knows = false;
    while (!knows) { // The test's timeout bounds this loop.
      knows = requests.get("/services").status() == 200;
    }
    assertThat(requests.get("/services").json()).hasSize(1);
    assertThat(containers()).hasSize(1);
  }
}
