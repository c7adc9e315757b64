package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.process.ProcessRuntime;
import java.net.InetSocketAddress;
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

  @Test
  void aRestartedWorkerRemovesNoVolumeBeforeItKnowsItsTasks() {
    ServiceSpec db = ServiceSpec.of("db", "process").withConstraint("node.hostname==w1");
    ContainerSpec container =
        db.task()
            .container()
            .withCommand(List.of("sleep", "1000"))
            .withMounts(List.of(Mount.volume("data", "/data")));
    try (SwarmNode manager = node("m1");
        SwarmNode worker = node("w1")) {
      manager.init();
      worker.join(manager.joinToken(NodeRole.WORKER), manager.address());
      manager.swarm().services().create(db.withTask(db.task().withContainer(container)));
      var outcome = manager.swarm().services().await("db", Duration.ofSeconds(60));
      assertThat(outcome.isConverged()).as("%s", outcome).isTrue();
    }

    try (SwarmNode worker = node("w1");
        EngineApi api =
            EngineApi.of(NodeSeat.of(worker))
                .openTcp(new InetSocketAddress("127.0.0.1", 0))
                .start()) {
      Requests requests = new Requests(api.hosts().get(0));

      var refused = requests.post(PRUNE_ALL, "");

      assertThat(refused.status()).isEqualTo(503);
      assertThat(refused.message()).contains("does not know yet which tasks it has");
      assertThat(requests.get("/volumes/data").status()).isEqualTo(200);
    }
  }
}
