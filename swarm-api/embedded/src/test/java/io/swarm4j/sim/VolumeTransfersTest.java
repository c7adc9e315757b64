package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Convergence;
import io.swarm4j.Nodes;
import io.swarm4j.Swarm;
import io.swarm4j.SwarmVolumes;
import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.Placement;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.store.View;
import io.swarm4j.volume.internal.VolumeTransfer.Phase;
import io.swarm4j.volume.internal.VolumeTransfers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Moves, archives and restores the volume of a tenant's database, whose rows are 1, 2 and 3. */
class VolumeTransfersTest extends VolumeFixture {
  private static final Set<Integer> ROWS = Set.of(1, 2, 3);

  private final SwarmVolumes operator = sim.swarm().volumes();

  private void createWithRows(ServiceSpec spec) {
    createOn("w1", spec);
    disk("w1").get(data).addAll(ROWS);
  }

  private List<TaskId> running() {
    return user.tasks().list().stream()
        .filter(task -> task.state() == TaskState.RUNNING && task.isDesiredAlive())
        .map(Task::id)
        .toList();
  }

  private byte[] backUp() throws IOException {
    try (InputStream tar = user.volumes().archivePausingWriters("data")) {
      return tar.readAllBytes();
    }
  }

  /** Runs an action right after the first transfer has reached a phase. */
  private void at(Phase phase, Runnable action) {
    AtomicBoolean done = new AtomicBoolean();
    cluster
        .supervision()
        .onCommit(commit -> {
          if (VolumeTransfers.all(commit.after()).stream().anyMatch(each -> each.phase() == phase)
              && !done.getAndSet(true)) {
            cluster.users().execute(action);
          }
        });
  }

  private List<String> current() {
    return user.volumes().list().stream()
        .filter(volume -> !volume.claims().isEmpty())
        .map(Volume::qualifiedName)
        .toList();
  }

  @Test
  void aMoveTakesTheTasksAndTheirOtherVolumesAlongAndLeavesFormerCopies() {
    createWithRows(DB.withVolume("log", "/log"));
    create(READER);

    operator.move("acme/data", "w2");
    sim.pass(Duration.ofSeconds(1));

    assertThat(hosts("db")).containsExactly("w2");
    assertThat(hosts("reader")).containsExactly("w2");
    assertThat(current()).containsExactly("data@w2", "log@w2");
    assertThat(user.volumes().list()).hasSize(4);
    assertThat(List.of(disk("w1").get(data), disk("w2").get(data))).containsOnly(ROWS);
    assertThat(doctor()).isEmpty();
  }

  @Test
  void aMoveRestartsAServiceThatItsPolicyWouldNotRestart() {
    RestartPolicy never =
        RestartPolicy.builder().condition(RestartPolicy.RestartCondition.NONE).build();
    createWithRows(DB.withTask(DB.task().withRestart(never)));

    operator.move("acme/data", "w2");
    settle();

    assertThat(hosts("db")).containsExactly("w2");
  }

  @Test
  void aTaskThatWaitsForAMoveSaysSoAndIsNoProblem() {
    createWithRows(DB);

    var _ = operator.moveAsync("acme/data", "w2", _ -> {});
    sim.pass(Duration.ofSeconds(3));

    assertThat(waits("db")).singleElement().asString().contains("is being moved to node w2");
    assertThat(doctor()).isEmpty();
    assertThatThrownBy(() -> user.volumes().release("data")).hasMessageContaining("is being moved");
    assertThatThrownBy(() -> operator.move("acme/data", "m1"))
        .hasMessageContaining("is being moved");
    assertThat(user.services().awaitConverged("db", Duration.ofMinutes(1)))
        .isInstanceOf(Convergence.Converged.class);
  }

  @Test
  void aMoveBackReplacesTheCopyThatTheFirstMoveHasLeft() {
    createWithRows(DB);
    operator.move("acme/data", "w2");
    disk("w2").get(data).remove(1);

    operator.move("acme/data", "w1");

    assertThat(disk("w1").get(data)).containsExactly(2, 3);
    assertThat(current()).containsExactly("data@w1");
  }

  @Test
  void aChangedFormerCopyAndAnyOtherVolumeFailTheMoveBeforeAnythingStops() {
    createWithRows(DB);
    operator.move("acme/data", "w2");
    settle();
    disk("w1").get(data).add(9);
    disk("m1").put(data, new TreeSet<>(ROWS));
    List<TaskId> before = running();

    assertThatThrownBy(() -> operator.move("acme/data", "w1"))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("node w1", "changed former copy of data");
    assertThatThrownBy(() -> operator.move("acme/data", "m1"))
        .hasMessageContaining("another volume data");

    settle();
    assertThat(running()).isEqualTo(before);
    assertThat(disk("w1").get(data)).contains(9);
    assertThat(disk("m1").get(data)).isEqualTo(ROWS);
  }

  @Test
  void aNodeThatCannotRunTheTasksIsRefusedBeforeAnythingStops() {
    actAsOperator();
    createWithRows(
        CarefulOperator.withPlacement(DB, _ -> Placement.constrained("node.hostname!=w2")));
    set("m1", Node.Availability.PAUSE);
    List<TaskId> before = running();

    assertThatThrownBy(() -> operator.move("data", "w2")).hasMessageContaining("node.hostname!=w2");
    assertThatThrownBy(() -> operator.move("data", "m1")).hasMessageContaining("accepts no tasks");
    operator.move("data", "w1");

    settle();
    assertThat(running()).isEqualTo(before);
  }

  @Test
  void aVolumeStaysWithTheFolderThatItsTaskNeeds() {
    actAsOperator();
    createWithRows(mounting(DB, FOLDER, Mount.volume("data", "/log")));

    assertThatThrownBy(() -> operator.move("data", "w2"))
        .hasMessageContaining("folder /srv/data is on node w1");
    assertThatThrownBy(() -> operator.move("/srv/data", "w2")).hasMessageContaining("never");
  }

  @Test
  void onlyTheOperatorChoosesANode() throws IOException {
    createWithRows(DB);
    InputStream tar = new ByteArrayInputStream(backUp());

    assertThatThrownBy(() -> user.volumes().move("data", "w2"))
        .isInstanceOf(PermissionDeniedException.class);
    assertThatThrownBy(() -> user.volumes().restore("data", "w2", tar))
        .isInstanceOf(PermissionDeniedException.class);
    Swarm other = sim.swarm().scopes().create("other", ScopeQuota.NONE);
    assertThatThrownBy(() -> other.volumes().archive("acme/data"))
        .isInstanceOf(NotFoundException.class);
  }

  @Test
  void aFullDiskUndoesAMoveAndLeavesNothingOnTheTarget() {
    createWithRows(DB);
    cluster.machine("w2").disk.hasRoom = () -> disk("w2").get(data).size() < 2;

    assertThatThrownBy(() -> operator.move("acme/data", "w2"))
        .hasMessageContaining("node w2", "no space left");

    settle();
    assertThat(hosts("db")).containsExactly("w1");
    assertThat(disk("w2")).isEmpty();
  }

  @Test
  void aMoveWaitsForAWriterThatTheLeaderHasForgotten() {
    createWithRows(DB);
    cluster.network().partition(List.of("w1"), List.of("m1"));
    settle();
    user.services().remove("db");
    settle();
    cluster.network().heal();
    assertThat(
            cluster.await(
                () -> cluster.view().node(cluster.node("w1")).isSchedulable(),
                Duration.ofMinutes(1)))
        .isTrue();
    assertThat(cluster.runtime("w1").running()).isOne();

    operator.move("acme/data", "w2");

    assertThat(cluster.runtime("w1").running()).isZero();
  }

  @Test
  void aRestoredSwarmNeverDeletesTheCopyOfAMoveThatItsBackupShowsAsUnfinished() {
    createWithRows(DB);
    AtomicReference<View> backup = new AtomicReference<>();
    at(Phase.COPYING, () -> backup.set(cluster.view()));
    operator.move("acme/data", "w2");
    disk("w2").get(data).add(4);

    restore(backup.get());

    assertThat(disk("w2").get(data)).contains(4);
    assertThat(operator.checkRestore()).anyMatch(finding -> finding.contains("w2"));
  }

  @Test
  void anArchiveOfAWrittenVolumeNeedsThePause() throws IOException {
    createWithRows(DB);

    assertThatThrownBy(() -> user.volumes().archive("data"))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("db.1", "archivePausingWriters");
    assertThat(backUp()).isNotEmpty();
    sim.pass(Duration.ofSeconds(1));
    assertThat(cluster.runtime("w1").containers()).noneMatch(SimulatedContainer::isPaused);
  }

  @Test
  void aRestoreReplacesTheFilesButNotWhileATaskRuns() throws IOException {
    createWithRows(DB);
    byte[] tar = backUp();
    disk("w1").get(data).add(4);

    assertThatThrownBy(() -> user.volumes().restore("data", new ByteArrayInputStream(tar)))
        .hasMessageContaining("in use by db.1");
    scale(0);
    assertThatThrownBy(() -> user.volumes().restore("data", new ByteArrayInputStream(tar, 0, 1500)))
        .hasMessageContaining("truncated");
    assertThat(disk("w1").get(data)).contains(4);
    scale(1);
    user.services().scale("db", 0);
    user.volumes().restore("data", new ByteArrayInputStream(tar));

    settle();
    assertThat(disk("w1")).containsExactly(Map.entry(data, ROWS));
  }

  @Test
  void aRestoreEndsTheWaitForAMissingVolume() throws IOException {
    createWithRows(DB);
    byte[] tar = backUp();
    rebootWithoutDisk();

    user.volumes().restore("data", new ByteArrayInputStream(tar));

    settle();
    assertThat(hosts("db")).containsExactly("w1");
    assertThat(disk("w1").get(data)).isEqualTo(ROWS);
    assertThat(doctor()).isEmpty();
  }

  @Test
  void aRestoreGivesTheVolumeAnotherHomeOnlyIfItsNodeIsDead() throws IOException {
    createWithRows(DB);
    byte[] tar = backUp();
    scale(0);
    assertThatThrownBy(() -> operator.restore("acme/data", "w2", new ByteArrayInputStream(tar)))
        .hasMessageContaining("is not down");
    scale(1);
    cluster.powerOff("w1", false);
    settle();

    operator.restore("acme/data", "w2", new ByteArrayInputStream(tar));

    cluster.powerOn("w1");
    settle();
    assertThat(hosts("db")).containsExactly("w2");
    assertThat(disk("w2").get(data)).isEqualTo(ROWS);
    assertThat(current()).containsExactly("data@w2");
  }

  @Test
  void aRestoreEndsTheWaitOfAGlobalServiceThatCannotMove() throws IOException {
    actAsOperator();
    createWithRows(
        CarefulOperator.withPlacement(
            DB.withMode(new ServiceMode.Global()),
            _ -> Placement.constrained("node.hostname==w1")));
    byte[] tar = backUp();
    assertThatThrownBy(() -> operator.move("data", "w2"))
        .hasMessageContaining("belongs to its node");
    rebootWithoutDisk();

    operator.restore("data", new ByteArrayInputStream(tar));

    sim.pass(Duration.ofSeconds(30));
    assertThat(hosts("db")).containsExactly("w1");
    assertThat(disk("w1").get(data)).isEqualTo(ROWS);
  }

  @Test
  void aJobThatAMoveInterruptsRunsAgainOnTheNewNode() {
    createWithRows(DB);
    create(JOB);
    user.jobs().run("job", Map.of());
    sim.pass(Duration.ofSeconds(5));

    operator.move("acme/data", "w2");

    settle();
    assertThat(user.services().tasks("job"))
        .filteredOn(task -> task.state() == TaskState.COMPLETE)
        .extracting(Task::nodeId)
        .containsExactly(cluster.node("w2"));
  }

  @Test
  void aServiceThatHasNeverRunStartsOnItsRestoredVolume() throws IOException {
    createWithRows(DB);
    byte[] tar = backUp();
    create(ServiceSpec.of("copy", "db").withVolume("fresh", "/data").withReplicas(0));

    user.volumes().restore("fresh", new ByteArrayInputStream(tar));
    scale("copy", 1);

    assertThat(disk(hosts("copy").getFirst()).get(new Held(data.scope(), "fresh"))).isEqualTo(ROWS);
  }

  @Test
  void aStagedRestoreIsCompletedAfterACrashWhileTheTasksWait() throws IOException {
    createWithRows(DB);
    byte[] tar = backUp();
    scale(0);
    disk("w1").get(data).add(4);
    at(Phase.INSTALLING, () -> cluster.powerOff("w1", false));

    assertThatThrownBy(() -> user.volumes().restore("data", new ByteArrayInputStream(tar)))
        .hasMessageContaining("is not complete", "node w1 is down");
    scale(1);
    assertWaits("db", "is being restored on node w1");
    cluster.deposeLeader();
    cluster.powerOn("w1");
    settle();

    assertThat(hosts("db")).containsExactly("w1");
    assertThat(disk("w1")).containsExactly(Map.entry(data, ROWS));
  }

  @Test
  void aCallerThatBreaksOffLeavesTheFormerFiles() throws IOException {
    createWithRows(DB);
    scale(0);
    InputStream broken = InputStream.nullInputStream();
    broken.close();

    assertThatThrownBy(() -> user.volumes().restore("data", broken))
        .isInstanceOf(UncheckedIOException.class);

    scale(1);
    assertThat(hosts("db")).containsExactly("w1");
    assertThat(disk("w1")).containsExactly(Map.entry(data, ROWS));
  }

  @Test
  void aDrainNamesTheVolumesAndMovesThemOnlyOnRequest() {
    createWithRows(DB);
    createOn("w1", ServiceSpec.of("idle", "app").withVolume("files", "/files"));
    scale("idle", 0);
    Nodes nodes = sim.swarm().nodes();

    nodes.drain("w1", Duration.ofHours(1));
    settle();
    assertThat(nodes.drainProgress("w1").orElseThrow().toString())
        .contains("volume acme/data stays on the node", "volume acme/files stays on the node");
    nodes.drainWithVolumes("w1", Duration.ofHours(1));
    sim.pass(Duration.ofSeconds(2));
    assertThat(nodes.explain("w1").toString()).contains("is moving to node");

    assertThat(nodes.awaitDrained("w1", Duration.ofMinutes(1))).isTrue();
    assertThat(current()).hasSize(2).noneMatch(name -> name.endsWith("@w1"));
    settle();
    assertThat(disk(hosts("db").getFirst()).get(data)).isEqualTo(ROWS);
  }

  @Test
  void aDrainTriesAnotherNodeAfterAFailedMove() {
    createWithRows(DB);
    cluster.machine("m1").disk.hasRoom = () -> false;

    sim.swarm().nodes().drainWithVolumes("w1", Duration.ofHours(1));

    assertThat(sim.swarm().nodes().awaitDrained("w1", Duration.ofMinutes(1))).isTrue();
    assertThat(current()).containsExactly("data@w2");
  }
}
