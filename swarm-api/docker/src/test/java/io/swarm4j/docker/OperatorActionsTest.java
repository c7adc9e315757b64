package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.ContainerAbilities;
import io.swarm4j.docker.internal.container.ContainerNames;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskId;
import io.swarm4j.store.View;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.Polling;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks how a runtime responds to what an operator does to its node, and to its containers at the
 * engine.
 */
@Tag("integration")
@Timeout(180)
class OperatorActionsTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.shared(1);

  private static final String VOLUME = "operator-data";

  private final DockerHosts.Host host = HOSTS.host(0);
  private final String image = host.docker("image", "inspect", "-f", "{{.Id}}", "swarm4j/base");
  private final TaskContext task = database();
  private final String name = ContainerNames.of(task);
  @TempDir Path data;
  private boolean willRestart;
  private DockerRuntime runtime;
  private Container container;
  private String id;

  private TaskContext database() {
    return TestTask.of(
            ContainerSpec.of(image)
                .withCommand(
                    List.of(
                        "sh",
                        "-c",
                        "trap 'echo signal' TERM; echo ready; while :; do sleep 1000 & wait; done"))
                .withMounts(List.of(Mount.volume(VOLUME, "/data"))))
        .context();
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(1, TimeUnit.MINUTES).join();
  }

  private List<Container> open(String owner) {
    runtime =
        DockerRuntime.builder(new RealTime(), owner)
            .engine(EngineAddress.of(host.uri()))
            .pull(PullPolicy.NEVER)
            .keepEndedContainers(() -> willRestart)
            .build();
    runtime.locate(data);
    runtime.identify(task.task().nodeId());
    return await(runtime.recover());
  }

  private void restartUnderANewName() {
    List<Container> adopted = open("operator-new");
    assertThat(adopted).extracting(Container::task).containsExactly(task.task().id());
    container = adopted.get(0);
  }

  private void atEngine(boolean whileNodeIsDown, String commands) {
    if (whileNodeIsDown) {
      runtime.detach();
    }
    for (String command : commands.split("; ", -1)) {
      host.docker(command.replace("ID", id).split(" ", -1));
    }
    if (whileNodeIsDown) {
      restartUnderANewName();
    }
  }

  private String inspect(String field) {
    return host.docker("inspect", "-f", "{{" + field + "}}", id);
  }

  private List<String> findings() {
    return await(runtime.diagnose(() -> View.of(1, List.of()))).stream()
        .map(Runtime.Finding::subject)
        .toList();
  }

  @BeforeEach
  void start() {
    assertThat(open("operator-old")).isEmpty();
    container = runtime.create(task);
    id = await(container.start()).id();
  }

  @AfterEach
  void nothingIsLeft() {
    willRestart = false;
    runtime.close();
    host.docker("volume", "rm", VOLUME); // This fails if a container is left.
  }

  @ParameterizedTest
  @CsvSource({
    "false, restart -t 0 ID, restarted",
    "true, restart -t 0 ID, restarted",
    "false, network disconnect bridge ID, disconnected",
    "true, network disconnect bridge ID, disconnected",
    "true, network disconnect bridge ID; network connect bridge ID, disconnected"
  })
  void aRestartOrALostNetworkIsADefect(boolean whileNodeIsDown, String commands, String defect) {
    runtime.detach();
    restartUnderANewName();
    assertThat(findings()).isEmpty();

    atEngine(whileNodeIsDown, commands);

    assertThat(await(ContainerAbilities.of(container).defect())).contains(defect);
    assertThat(findings()).containsExactly("container " + name);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRenamedContainerGetsItsNameBack(boolean whileNodeIsDown) {
    atEngine(whileNodeIsDown, "rename ID renamed");

    Polling.until("the former name", () -> inspect(".Name").endsWith(name));
    assertThat(findings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPausedContainerIsReportedUntilItIsResumed(boolean whileNodeIsDown) {
    atEngine(whileNodeIsDown, "pause ID");
    BlockingQueue<Boolean> pauses = new LinkedBlockingQueue<>();
    ContainerAbilities.of(container).onPause(pauses::add);
    Polling.until("the pause", () -> Boolean.TRUE.equals(pauses.poll()));
    assertThat(findings()).containsExactly("container " + name);

    atEngine(false, "unpause ID");

    Polling.until("the end of the pause", () -> pauses.contains(false));
    assertThat(findings()).isEmpty();
  }

  @Test
  void theContainerOfAnEndedTaskCannotBeStartedAgain() {
    atEngine(false, "kill ID");
    assertThat(await(container.exit()).code()).isEqualTo(137);

    atEngine(false, "start ID");

    Polling.until("the second exit", () -> inspect(".State.Status").equals("exited"));
  }

  @Test
  void aStoppingTaskGetsNoSecondSignalFromTheNextProcess() {
    Polling.until("the signal handler", () -> host.docker("logs", id).contains("ready"));
    container.stop(Duration.ofHours(1));
    String note = "cat /dev/shm/swarm4j-docker-*/" + task.task().id() + "/container.properties";
    Polling.until("the first signal", () -> host.shell(note).contains("signalled=true"));
    runtime.detach();
    restartUnderANewName();

    await(container.stop(Duration.ofSeconds(2)));

    assertThat(host.docker("logs", id).lines()).containsExactly("ready", "signal");
  }

  @ParameterizedTest
  @CsvSource({"true, true, 1", "true, false, 0", "false, true, 0"})
  void anEndedContainerStaysIfItsEndIsRecordedAndItsNodeWillRestart(
      boolean recorded, boolean restarts, int kept) {
    await(container.stop(Duration.ZERO));
    if (recorded) {
      ContainerAbilities.of(container).endRecorded();
    }
    willRestart = restarts;

    runtime.close();

    assertThat(open("operator-old")).hasSize(kept);
  }

  @Test
  void aStrayContainerIsReportedAndDelaysTheNextTaskOfItsVolume() {
    TaskId former = database().task().id();
    atEngine(
        false,
        "run -d --name stray -l io.swarm4j.owner=operator-old -l io.swarm4j.task="
            + former
            + " -v "
            + VOLUME
            + ":/data "
            + image
            + " sleep 1000");
    Container next = runtime.create(database());
    CompletableFuture<Reason> reason = new CompletableFuture<>();
    next.onProgress(reason::complete);
    try {
      CompletionStage<?> started = next.start();

      assertThat(await(reason)).isEqualTo(new Reason.AwaitingPredecessor(former));
      assertThat(findings()).containsExactly("container stray", "volume " + VOLUME);
      assertThat(started.toCompletableFuture()).isNotDone();
    } finally {
      host.docker("rm", "-f", "stray");
    }
    await(next.start());
    assertThat(findings()).as("two tasks whose specs share the volume").isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"rw, 1", "ro, 0"})
  void aPlainContainerIsReportedIfItWritesToTheVolumeOfATask(String mode, int count) {
    atEngine(
        false, "run -d --name plain -v " + VOLUME + ":/data:" + mode + " " + image + " sleep 1000");
    try {
      assertThat(findings()).hasSize(count);
    } finally {
      host.docker("rm", "-f", "plain");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeOfAnotherSwarmWithTheSameOwnerLeavesTheContainerAndItsFilesAlone(
      boolean whileNodeIsDown) throws IOException {
    Files.writeString(data.resolve("identity"), "");
    if (whileNodeIsDown) {
      runtime.detach();
    }

    try (DockerRuntime other =
        DockerRuntime.builder(new RealTime(), "operator-old")
            .engine(EngineAddress.of(host.uri()))
            .build()) {
      other.identify(NodeId.parse("1".repeat(25)));
      assertThat(await(other.recover())).isEmpty();
    }

    assertThat(inspect(".State.Status")).isEqualTo("running");
    assertThat(host.shell("ls /dev/shm/swarm4j-docker-*/" + task.task().id()))
        .contains("container.properties");
    runtime.detach();
    restartUnderANewName();
  }
}
