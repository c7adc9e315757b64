package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.engine.internal.TaskContainers;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.process.ProcessRuntime;
import io.swarm4j.store.View;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the volume routes of a worker whose tasks are processes. */
@Timeout(120)
@DisabledOnOs(OS.WINDOWS)
@Tag("slow")
class WorkerVolumesTest {
  private static final String PRUNE_ALL =
      "/volumes/prune?filters=%7B%22all%22%3A%5B%22true%22%5D%7D";

  @TempDir private Path folder;

  private SwarmNode node(String name) {
    return SwarmNode.builder(folder.resolve(name))
        .hostname(name)
        .listen("127.0.0.1:0")
        .runtime((options, time, loop) ->
            ProcessRuntime.builder(time, folder.resolve(name + "-tasks")).build())
        .start();
  }

  /** Lets a worker join a new swarm, and runs a service with the volume {@code data} on it. */
  private static void startDatabase(SwarmNode manager, SwarmNode worker) {
    ServiceSpec db = ServiceSpec.of("db", "process").withConstraint("node.hostname==w1");
    ContainerSpec container =
        db.task()
            .container()
            .withCommand(List.of("sleep", "1000"))
            .withMounts(List.of(Mount.volume("data", "/data")));
    manager.init();
    worker.join(manager.joinToken(NodeRole.WORKER), manager.address());
    manager.swarm().services().create(db.withTask(db.task().withContainer(container)));
    awaitDatabase(manager);
  }

  private static void awaitDatabase(SwarmNode manager) {
    var outcome = manager.swarm().services().await("db", Duration.ofSeconds(60));
    assertThat(outcome.isConverged()).as("%s", outcome).isTrue();
  }

  private static boolean isVolumeMissing(View view) {
    return view.tasks().stream()
        .anyMatch(task -> task.status().err().startsWith("volume data is missing on node w1"));
  }

  private static EngineApi apiOf(SwarmNode node) {
    return EngineApi.of(NodeSeat.of(node)).openTcp(new InetSocketAddress("127.0.0.1", 0)).start();
  }

  @Test
  void workerServesTheFilesOfItsOwnTask() {
    try (SwarmNode manager = node("m1");
        SwarmNode worker = node("w1")) {
      startDatabase(manager, worker);
      String task = TaskContainers.id(manager.swarm().tasks().get("db.1"));
      try (EngineApi api = EngineApi.of(worker).openTcp(TenantFixture.ANY_PORT).start()) {
        Requests.Answer answer =
            new Requests(api.hosts().getFirst()).get("/containers/" + task + "/archive?path=/data");

        assertThat(answer.status()).as(answer.message()).isEqualTo(200);
      }
    }
  }

  @Test
  void removingOnlyAPartDoesNotGiveAMissingVolumeUp() throws IOException {
    try (SwarmNode manager = node("m1");
        SwarmNode worker = node("w1");
        EngineApi api = apiOf(worker)) {
      startDatabase(manager, worker);
      manager.swarm().services().scale("db", 0);
      awaitDatabase(manager);
      Requests requests = new Requests(api.hosts().get(0));
      Files.delete(Path.of(requests.get("/volumes/data").json().path("Mountpoint").asText()));

      var ofPart = requests.send("DELETE", "/volumes/data.part-0123456789ab", "");
      manager.swarm().services().scale("db", 1);

      assertThat(ofPart.status()).isEqualTo(404);
      assertThat(manager.swarm().await(WorkerVolumesTest::isVolumeMissing, Duration.ofSeconds(60)))
          .isTrue();
      assertThat(requests.send("DELETE", "/volumes/data", "").status()).isEqualTo(204);
    }
  }

  @Test
  void aRestartedWorkerRemovesNoVolumeBeforeItKnowsItsTasks() {
    try (SwarmNode manager = node("m1");
        SwarmNode worker = node("w1")) {
      startDatabase(manager, worker);
    }

    try (SwarmNode worker = node("w1");
        EngineApi api = apiOf(worker)) {
      Requests requests = new Requests(api.hosts().get(0));

      var refused = requests.post(PRUNE_ALL, "");

      assertThat(refused.status()).isEqualTo(503);
      assertThat(refused.message()).contains("does not know yet which tasks it has");
      assertThat(requests.get("/volumes/data").status()).isEqualTo(200);
    }
  }
}
