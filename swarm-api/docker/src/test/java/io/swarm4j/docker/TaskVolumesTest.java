package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.internal.ContainerAbilities;
import io.swarm4j.agent.internal.ContainerAbilities.Location;
import io.swarm4j.agent.internal.ContainerAbilities.Obstacle;
import io.swarm4j.agent.internal.DataUse;
import io.swarm4j.agent.internal.VolumeSites;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerNames;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskBuilder;
import io.swarm4j.model.TaskState;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.RealTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Checks what a server's runtime reports about a task's data, and which volumes the task gets. */
@Tag("integration")
@Timeout(180)
class TaskVolumesTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(1);

  private static final String IMAGE = "localhost/db:1";
  private static final Mount AT = Mount.volume("rows", "/db/data");
  private static final Mount ABOVE = Mount.volume("rows", "/db");

  private final DockerHosts.Host host = HOSTS.host(0);
  private final List<DockerRuntime> runtimes = new ArrayList<>();
  private DockerRuntime runtime = newRuntime("first");
  @TempDir Path folder;

  @BeforeAll
  static void makeImage() {
    ComposeFixture.makeImage(HOSTS.host(0), IMAGE, "VOLUME /db/data", "CMD [\"sleep\", \"600\"]");
  }

  @AfterEach
  void close() {
    runtimes.forEach(DockerRuntime::close);
    new ComposeFixture(host, folder).close();
  }

  private DockerRuntime newRuntime(String owner) {
    runtimes.add(
        DockerRuntime.builder(new RealTime(), owner)
            .engine(EngineAddress.of(host.uri()))
            .pull(PullPolicy.NEVER)
            .build());
    return runtimes.getLast();
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static TaskContext task(int slot, Mount mount) {
    return TestTask.of(ContainerSpec.of(IMAGE).withMounts(List.of(mount))).slot(slot).context();
  }

  private static TaskContext with(TaskContext context, Task task) {
    return new TaskContext(
        task,
        context.service(),
        context.name(),
        context.env(),
        context.hostname(),
        context.files(),
        context.names(),
        "127.0.0.1",
        null,
        false,
        List.of());
  }

  private Container prepare(TaskContext task) {
    Container container = runtime.create(task);
    await(container.prepare());
    return container;
  }

  private static Optional<Obstacle> obstacle(Container container) {
    return await(((ContainerAbilities) container).obstacleToStart());
  }

  private static Location locate(Container container, String source) {
    return await(((ContainerAbilities) container).locate(source));
  }

  private static DataUse dataUse(Container container) {
    return await(((ContainerAbilities) container).dataUse());
  }

  /** Starts a task, appends a row, removes the container, and returns all rows. */
  private String append(TaskContext task, String row) {
    Container container = prepare(task);
    String id = await(container.start()).id();
    String rows =
        host.docker(
            "exec", id, "sh", "-c", "printf " + row + " >> /db/data/rows; cat /db/data/rows");
    await(container.stop(Duration.ZERO));
    await(container.remove());
    return rows.strip();
  }

  private List<String> volumes() {
    return host.docker("volume", "ls", "-q").lines().toList();
  }

  @Test
  void volumeBelowANamedVolumeIsSharedCheckedAndDeletedWithIt() {
    append(task(1, ABOVE), "a");

    assertThat(append(task(2, ABOVE), "b")).isEqualTo("ab");
    assertThat(await(runtime.heldVolumes())).containsExactly(new Volumes.Held(null, "rows"));
    await(runtime.deleteVolumes(null, "rows"));
    assertThat(volumes()).isEmpty();

    assertThat(append(task(1, ABOVE), "c")).isEqualTo("c");
    Container next = runtime.create(task(1, ABOVE));
    assertThat(locate(next, "rows")).isEqualTo(Location.LOCAL);
    volumes().stream()
        .filter(name -> name.contains(".part-"))
        .forEach(part -> host.docker("volume", "rm", part));
    assertThat(locate(next, "rows")).isEqualTo(Location.ABSENT);
  }

  @Test
  void newVolumeDoesNotGetThePartOfARemovedOne() {
    append(task(1, ABOVE), "a");
    host.docker("volume", "rm", "rows");

    assertThatThrownBy(() -> append(task(1, ABOVE), "b"))
        .hasMessageContaining("docker volume rm " + volumes().getFirst());
    host.docker("volume", "rm", volumes().getFirst());
    assertThat(append(task(1, ABOVE), "c")).isEqualTo("c");
  }

  @Test
  void volumeBelowABindFolderBelongsToTheSlot() {
    Mount bind = Mount.bind(folder.toString(), "/db");
    append(task(1, bind), "a");

    assertThat(append(task(2, bind), "b")).isEqualTo("b");
    assertThat(append(task(1, bind), "c")).isEqualTo("ac");
    Container next = prepare(task(1, bind));
    DataUse.Data kept = dataUse(next).data().getLast();
    assertThat(kept.kind()).isEqualTo(DataUse.Kind.KEPT);
    assertThat(await(runtime.heldVolumes())).contains(new Volumes.Held(null, kept.source()));
    assertThat(locate(next, kept.source())).isEqualTo(Location.LOCAL);
    await(runtime.deleteVolumes(null, kept.source()));
    assertThat(locate(next, kept.source())).isEqualTo(Location.ABSENT);
  }

  @Test
  void anonymousVolumeOfTheFormerReleaseOutlivesItsContainer() {
    TaskContext former = task(1, ABOVE);
    List<String> run = new ArrayList<>(List.of("run", "-d", "-v", "rows:/db"));
    ContainerLabels.of("first", former)
        .forEach((key, value) -> run.addAll(List.of("-l", key + "=" + value)));
    run.addAll(List.of("--name", ContainerNames.of(former), IMAGE, "sleep", "601"));
    String id = host.docker(run.toArray(String[]::new)).strip();
    host.docker("exec", id, "sh", "-c", "printf a > /db/data/rows");

    Container adopted = await(runtime.recover()).getFirst();
    ((ContainerAbilities) adopted).resume(former);
    DataUse use = dataUse(adopted);
    await(adopted.stop(Duration.ZERO));
    await(adopted.remove());
    runtime.close();
    runtime = newRuntime("first");

    assertThat(use.program()).isEqualTo("/sleep");
    assertThat(use.data())
        .extracting(DataUse.Data::kind)
        .containsExactly(DataUse.Kind.SERVER, DataUse.Kind.KEPT);
    assertThat(append(task(1, ABOVE), "b")).isEqualTo("ab");
    await(runtime.deleteVolumes(null, use.data().getLast().source()));
    assertThat(volumes()).containsExactly("rows");
  }

  @Test
  void onlyOneOfTwoServersThatStartTogetherPasses() {
    Container first = prepare(task(1, AT));
    runtime = newRuntime("second");
    Container second = prepare(task(2, AT));

    assertThat(obstacle(first)).isEmpty();
    assertThat(obstacle(second)).isPresent();
    assertThat(await(first.start()).localVolumes()).containsExactly("/db/data");
    assertThat(obstacle(second).map(Obstacle::reason)).contains(new Reason.AwaitingVolume("rows"));
    await(first.stop(Duration.ZERO));
    assertThat(obstacle(second)).isEmpty();
  }

  @Test
  void taskThatIsStoppedBeforeItsStartReleasesItsData() {
    Container first = prepare(task(1, AT));
    assertThat(obstacle(first)).isEmpty();

    await(first.remove());

    assertThat(obstacle(prepare(task(2, AT)))).isEmpty();
  }

  @Test
  void serverOnAFolderWaitsForAVolumeThatBindsTheFolder() {
    host.docker(
        "volume", "create", "-o", "type=none", "-o", "o=bind", "-o", "device=" + folder, "bound");
    host.docker("run", "-d", "--name", "other", "-v", "bound:/db/data", IMAGE);

    Container task = prepare(task(1, Mount.bind(folder.toString(), "/db/data")));

    assertThat(obstacle(task).orElseThrow().message())
        .contains("folder " + folder, "docker stop other");
    assertThat(locate(task, "bound")).isEqualTo(Location.LOCAL);
    assertThat(locate(task, folder.toString())).isEqualTo(Location.LOCAL);
    assertThat(locate(task, folder + "/absent")).isEqualTo(Location.ABSENT);
  }

  @Test
  void taskThatIsOnlyPreparedCreatesNoVolume() {
    TaskContext task = task(1, AT);
    Container ready =
        prepare(with(task, TaskBuilder.builder(task.task()).desiredState(TaskState.READY).build()));

    assertThat(dataUse(ready).data())
        .containsExactly(new DataUse.Data(DataUse.Kind.SERVER, "rows", "/db/data", false));
    assertThat(volumes()).isEmpty();
    await(ready.start());
    assertThat(volumes()).containsExactly("rows");
  }

  @Test
  void volumeInMemoryHasNoNode() {
    Container task =
        prepare(task(1, AT.withDriverOptions(Map.of("type", "tmpfs", "device", "tmpfs"))));

    assertThat(await(task.start()).localVolumes()).isEmpty();
    assertThat(locate(task, "rows")).isEqualTo(Location.SHARED);
    assertThat(await(runtime.heldVolumes())).isEmpty();
  }

  @Test
  void nodesOfOneEngineFormOneSite() {
    assertThat(newRuntime("second").describe().engineLabels())
        .containsEntry(
            VolumeSites.ENGINE, runtime.describe().engineLabels().get(VolumeSites.ENGINE));
  }
}
