package io.swarm4j.programs.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.ExecResult;
import io.swarm4j.Program;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.ComposeOptions.Meaning;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;
import io.swarm4j.volume.internal.PendingDeletions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which files of a program survive which event. The project's folder has a space in its name. */
@Tag("slow")
@Timeout(240)
class KeptFilesTest {
  /** Appends a line to a file in each place that a program can write to. */
  private static final String WRITE =
      "for d in . $TMPDIR $SWARM_ROOT_DIR /data /anonymous /named /memory /bound;"
          + " do echo $SWARM_TASK_ID >> $d/starts; done; exec sleep 600";

  private static final String ALL_MOUNTS =
      """
      services:
        db:
          image: server
          restart: always
          volumes: [/anonymous, "named:/named", "./bound:/bound"]
          tmpfs: /memory
      volumes: {named: {}}
      """;

  @TempDir Path parent;
  private Path project;
  private Swarm swarm;

  @BeforeEach
  void createTheProject() throws IOException {
    project = Files.createDirectories(parent.resolve("My Shop (1)"));
    Files.createDirectories(project.resolve("bound"));
  }

  @AfterEach
  void close() {
    swarm.close();
  }

  @Test
  void aRestartKeepsAllButTmpfsAnUpdateKeepsVolumesAndALostDiskKeepsBindMounts()
      throws IOException {
    up(ALL_MOUNTS);

    swarm.faults().kill("db").close();
    assertThat(starts()).isEqualTo("work 2 tmp 2 root 2 data 2 anonymous 2 named 2 tmpfs 1 bind 2");

    swarm.services().update("s_db", spec -> spec.withEnv("VERSION", "2"));
    assertThat(starts()).isEqualTo("work 1 tmp 1 root 1 data 3 anonymous 3 named 3 tmpfs 1 bind 3");

    Task lost = running();
    swarm.faults().powerOff(nodeOf(lost));
    awaitSuccessorOf(lost);
    assertThat(starts()).isEqualTo("work 2 tmp 2 root 2 data 4 anonymous 4 named 4 tmpfs 1 bind 4");
    swarm.faults().heal();

    swarm.faults().loseDisk("db");
    assertThat(starts()).isEqualTo("work 1 tmp 1 root 1 data 1 anonymous 1 named 1 tmpfs 1 bind 5");

    swarm.stacks().remove("s");
    assertThat(swarm.await(view -> view.services().isEmpty(), Peers.LIMIT)).isTrue();
    deploy(ALL_MOUNTS);
    assertThat(starts()).isEqualTo("work 1 tmp 1 root 1 data 1 anonymous 1 named 2 tmpfs 1 bind 6");
  }

  @Test
  void eachOutageEndsTheProcessBeforeItReturnsAndKeepsTheFilesAlsoOnAnotherNode()
      throws IOException {
    up(ALL_MOUNTS);

    for (int round = 1; round <= 5; round++) {
      assertThat(starts()).startsWith("work " + round);
      Task task = running();
      ProcessHandle process = ProcessHandle.of(task.status().container().pid()).orElseThrow();
      try (var down = swarm.faults().outage("db")) {
        assertThat(swarm.services().health("s_db").ready()).isZero();
        assertThat(process.isAlive()).isFalse();
        if (round == 5) {
          swarm.nodes().drain(nodeOf(task), Duration.ZERO);
        }
      }
    }

    assertThat(starts()).isEqualTo("work 6 tmp 6 root 6 data 6 anonymous 6 named 6 tmpfs 1 bind 6");
  }

  @Test
  void deletingANamedVolumeDeletesItsDataWhicheverNodeIsItsHome() throws IOException {
    up(ALL_MOUNTS);
    assertThat(starts()).contains("named 1");
    swarm.stacks().remove("s");
    assertThat(swarm.await(view -> view.services().isEmpty(), Peers.LIMIT)).isTrue();

    swarm.volumes().delete("s_named");
    assertThat(swarm.await(KeptFilesTest::hasNoPendingDeletion, Peers.LIMIT)).isTrue();

    deploy(ALL_MOUNTS);
    assertThat(starts()).endsWith("named 1 tmpfs 1 bind 2");
  }

  private static boolean hasNoPendingDeletion(View view) {
    return view.nodes().stream().allMatch(node -> PendingDeletions.of(view, node.id()).isEmpty());
  }

  @Test
  void filesSurviveARestartOfTheSwarm() throws IOException {
    up(ALL_MOUNTS);
    Task first = running();
    swarm.close();

    swarm = builder().start();
    awaitSuccessorOf(first);

    assertThat(starts()).isEqualTo("work 2 tmp 2 root 2 data 2 anonymous 2 named 2 tmpfs 1 bind 2");
  }

  @ParameterizedTest
  @CsvSource({"server, '', false", "idle, 'named:/named', false", "idle, '', true"})
  void aTaskOnANodeThatIsCutOffIsKilledOnlyIfItsSuccessorUsesItsData(
      String image, String volume, boolean survives) throws IOException {
    up(
        """
        services:
          db: {image: IMAGE, restart: always, entrypoint: sleep 600, volumes: [VOLUME]}
        volumes: {named: {}}
        """
            .replace("IMAGE", image)
            .replace("VOLUME", volume));
    Task first = running();
    ProcessHandle process = ProcessHandle.of(first.status().container().pid()).orElseThrow();

    try (var cut = swarm.faults().isolation(nodeOf(first))) {
      awaitSuccessorOf(first);
      assertThat(process.isAlive()).isEqualTo(survives);
    }
  }

  @Test
  void aMountInsideAVolumeHidesOnlyItsOwnPath() throws IOException {
    Files.writeString(project.resolve("app.conf"), "mounted");
    Files.writeString(project.resolve("bound/other"), "bound");
    up(
        """
        services:
          db:
            image: idle
            restart: always
            working_dir: /named
            volumes:
              - named:/named
              - ./app.conf:/named/conf/app.conf
              - ./bound:/etc/app
              - ./app.conf:/etc/app/app.conf
        volumes: {named: {}}
        """);
    shell("printf written > new");
    swarm.faults().kill("db").close();

    assertThat(
            shell("cat \"$SWARM_VOLUMES_DIR\"/s_named/new conf/app.conf $SWARM_ROOT_DIR/etc/app/*"))
        .isEqualTo("writtenmountedmountedbound");
    Path volume = Path.of(shell("pwd -P"));
    swarm.close();
    assertThat(volume.resolve("conf")).isEmptyDirectory();
    assertThat(project.resolve("bound/app.conf")).doesNotExist();
  }

  @Test
  void aMountedScriptRunsWithItsNamesReplacedWhereverTheProjectIs() throws IOException {
    Files.writeString(
        project.resolve("bound/my script.sh"),
        "(echo peer:80; cat /bound/text) > part; mv part seen; exec sleep 600");
    Files.writeString(project.resolve("bound/text"), "read");
    up(
        """
        services:
          peer: {image: idle, restart: always}
          db: {image: idle, entrypoint: [sh, /run.sh], restart: always, volumes: ["./bound/my script.sh:/run.sh", "./bound:/bound"]}
        """);

    assertThat(shell("until [ -e seen ]; do sleep 0.05; done; cat seen"))
        .matches("127[.\\d]+:80\nread");
  }

  private Swarm.Builder builder() {
    return Swarm.builder()
        .workers(2)
        .faults(true)
        .dataDirectory(project.resolve("swarm"))
        .cluster(ClusterSpec.DEFAULT.withFailover(Duration.ofSeconds(5)))
        .image("idle", Program.command("sleep", "600"))
        .image("server", Program.command("sh", "-c", WRITE).withDataFolder("/data"));
  }

  private void up(String file) throws IOException {
    swarm = builder().start();
    swarm.nodes().drain("m1", Peers.LIMIT); // so that a fault can take the task's node away
    deploy(file);
  }

  private void deploy(String file) throws IOException {
    swarm
        .stacks()
        .deploy(
            Files.writeString(project.resolve("compose.yml"), file),
            ComposeOptions.builder("s").meaning(Meaning.COMPOSE).build());
    swarm.stacks().awaitConverged("s", Peers.LIMIT);
  }

  private String starts() {
    return shell(
        "R=$SWARM_ROOT_DIR; until grep -qs $SWARM_TASK_ID \"$R/bound/starts\"; do sleep 0.05; done;"
            + " for p in work:. tmp:$TMPDIR root:$R data:$R/data anonymous:$R/anonymous"
            + " named:$R/named tmpfs:$R/memory bind:$R/bound;"
            + " do printf '%s %s ' ${p%%:*} $(grep -c . ${p#*:}/starts); done");
  }

  private String shell(String line) {
    swarm.services().awaitConverged("s_db", Peers.LIMIT);
    ExecResult result =
        swarm.tasks().exec("" + running().id(), List.of("sh", "-c", line), Peers.LIMIT);
    assertThat(result.errors()).isEmpty();
    return result.output().strip();
  }

  private Task running() {
    return swarm.services().tasks("s_db").stream()
        .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
        .findFirst()
        .orElseThrow();
  }

  private String nodeOf(Task task) {
    return swarm.nodes().get("" + task.nodeId()).hostname();
  }

  private void awaitSuccessorOf(Task task) {
    assertThat(
            swarm.await(
                view ->
                    view.tasksOf(task.serviceId()).stream()
                        .anyMatch(other ->
                            !other.id().equals(task.id()) && other.state() == TaskState.RUNNING),
                Peers.LIMIT))
        .isTrue();
  }
}
