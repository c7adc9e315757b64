package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.agent.internal.VolumeSites;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.Volume;
import io.swarm4j.volume.internal.ServerClaims;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a task runs on the node that has its named volumes, or waits. No test sets a label.
 */
@Tag("slow")
class VolumeRecordsTest extends VolumeFixture {

  @ParameterizedTest
  @ValueSource(strings = {"drain", "power cut", "removal"})
  void aDatabaseWaitsForItsNodeInsteadOfStartingEmpty(String cause) {
    actAsOperator();
    createOn("w1", DB);
    Map<Held, Set<Integer>> volumes = disk("w1");
    switch (cause) {
      case "drain" -> set("w1", Availability.DRAIN);
      case "power cut" -> cluster.powerOff("w1", false);
      default -> removeNode("w1");
    }
    settle();

    assertWaits("db", "volume data of db.1 is on node w1", "swarm4j volume restore --node");
    assertThat(waits("db").getFirst().contains("swarm4j volume move data@w1 NODE"))
        .isEqualTo(!cause.equals("removal"));
    assertThat(List.of(disk("m1"), disk("w2"))).allMatch(Map::isEmpty);

    if (cause.equals("removal")) {
      join("w1", volumes);
    }
    cluster.heal();
    set("w1", Availability.ACTIVE);
    settle();
    assertThat(hosts("db")).containsExactly("w1");
    assertThat(doctor()).isEmpty();
  }

  @Test
  void aMachineThatJoinsAgainWithoutTheVolumeTakesOverNoRecord() {
    createOn("w1", DB);
    removeNode("w1");

    join("w1", Map.of());

    assertWaits("db", "which was removed from the swarm");
    assertThat(disk("w1")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"global, volume", "global, folder", "replicas, volume", "replicas, folder"})
  void aMachineThatJoinsAgainGetsNoSecondRecordOfAName(String mode, String storage) {
    actAsOperator();
    set("m1", Availability.DRAIN);
    ServiceSpec spec = storage.equals("folder") ? mounting(DB, FOLDER) : DB;
    String name = spec.task().container().mounts().getFirst().source() + "@w1";
    boolean isGlobal = mode.equals("global");
    create(isGlobal ? spec.withMode(new ServiceMode.Global()) : onePerNode(spec.withReplicas(2)));
    removeNode("w1");

    join("w1", Map.of());
    if (!isGlobal) {
      scale(3);
    }
    assertThat(hosts("db")).containsExactly("w2");
    assertReported("db", "which a new node of that name has replaced", "accept " + name);

    if (!isGlobal) {
      scale(2);
    }
    if (storage.equals("folder")) {
      user.volumes().accept(name, "w1");
    } else {
      user.volumes().release(name);
    }
    settle();
    assertThat(hosts("db")).containsExactlyInAnyOrder("w1", "w2");
    assertThat(user.volumes().get(name).claims()).hasSize(1);
  }

  @Test
  void aMachineThatJoinsAgainTakesOverTheRecordOfACacheThatItLacks() {
    create(preferring(DB).withMode(new ServiceMode.Global()));
    removeNode("w1");

    join("w1", Map.of());

    assertThat(hosts("db")).containsExactlyInAnyOrderElementsOf(NODES);
    assertThat(user.volumes().list()).hasSameSizeAs(NODES);
  }

  @Test
  void readersJobsAndOtherServicesRunBesideTheVolume() {
    createOn("w1", DB);

    create(READER.withReplicas(3));
    create(APP);
    create(JOB);

    assertThat(hosts("reader")).containsExactly("w1", "w1", "w1");
    assertThat(hosts("app")).containsExactly("w1");
    assertThat(List.of(runJob(), runJob())).containsOnly(List.of("w1"));
  }

  @Test
  void readersAndJobsWaitWhileTheNodeOfTheVolumeIsPaused() {
    createOn("w1", DB);
    set("w1", Availability.PAUSE);

    create(READER);
    create(JOB);

    assertThat(runJob()).isEmpty();
    assertWaits("reader", "volume data of reader.1 is on node w1");
    assertWaits("job", "is on node w1");
  }

  @Test
  void aWriterJoinsTheVolumeThatAReaderHasCreated() {
    createOn("w2", READER);

    create(DB);

    assertThat(hosts("db")).containsExactly("w2");
  }

  @Test
  void aRenamedDatabaseFindsTheRecordOfItsRemovedService() {
    createOn("w2", DB);
    user.services().remove("db");
    cluster.powerOff("w2", false);
    settle();

    create(DB.withName("pg"));
    assertWaits("pg", "is on node w2");

    cluster.heal();
    settle();
    assertThat(hosts("pg")).containsExactly("w2");
  }

  @Test
  void aSlotReturnsToItsRecordAfterASpecWithoutTheMount() {
    createOn("w1", DB);
    update("db", spec -> mounting(spec));
    set("w1", Availability.DRAIN);
    settle();
    set("w1", Availability.ACTIVE);
    assertThat(hosts("db")).hasSize(1).doesNotContain("w1");

    user.services().rollback("db");
    settle();

    assertThat(hosts("db")).containsExactly("w1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"accept", "constraint"})
  void aNewSlotDoesNotChooseBetweenSeveralRecords(String remedy) {
    actAsOperator();
    create(DB.withMode(new ServiceMode.Global()));
    user.services().remove("db");

    create(DB.withName("pg"));
    assertWaits("pg", "volume data is on the nodes m1, w1, w2", "swarm4j volume accept data NODE");

    if (remedy.equals("accept")) {
      user.volumes().accept("data", "w2");
      settle();
    } else {
      update("pg", spec -> spec.withConstraint("node.hostname==w2"));
    }
    assertThat(hosts("pg")).containsExactly("w2");
  }

  @Test
  void replicasWithALimitOfOneTakeTheFreeRecordsBeforeTheyCreateOne() {
    set("m1", Availability.PAUSE);
    create(onePerNode(DB).withReplicas(2));
    user.services().remove("db");
    set("m1", Availability.ACTIVE);
    set("w2", Availability.PAUSE);

    create(onePerNode(DB).withName("pg").withReplicas(2));
    assertThat(hosts("pg")).containsExactly("w1");
    assertThat(disk("m1")).isEmpty();

    set("w2", Availability.ACTIVE);
    scale("pg", 3);
    assertThat(hosts("pg")).containsExactlyInAnyOrderElementsOf(NODES);
  }

  @Test
  void aGlobalServiceTakesTheRecordOfEachNodeOrCreatesOne() {
    createOn("w1", DB);

    create(READER.withMode(new ServiceMode.Global()));

    assertThat(hosts("reader")).containsExactlyInAnyOrderElementsOf(NODES);
    crash("db");
    assertThat(hosts("db")).containsExactly("w1");
  }

  @ParameterizedTest
  @CsvSource({"w2, 1", "m1 w2, 2"})
  void volumesThatNodesAlreadyHaveCountAsRecords(String nodes, int replicas) {
    List.of(nodes.split(" ", -1)).forEach(this::copyTo);
    settle();

    create(onePerNode(DB).withReplicas(replicas));

    assertThat(hosts("db")).containsExactlyInAnyOrder(nodes.split(" ", -1));
  }

  @Test
  void aSingleReplicaDoesNotChooseBetweenVolumesThatNodesAlreadyHave() {
    copyTo("w1");
    copyTo("w2");
    settle();

    create(DB);
    assertWaits("db", "volume data is on the nodes w1, w2");

    user.volumes().accept("data", "w2");
    settle();
    assertThat(hosts("db")).containsExactly("w2");
  }

  @Test
  void theFirstPlacementRespectsTheConstraintsOfAllServicesThatMountTheVolume() {
    actAsOperator();
    create(READER.withReplicas(0).withConstraint("node.hostname==w2"));

    create(DB);

    assertThat(hosts("db")).containsExactly("w2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"alpha", "zeta"})
  void theReadersOfAStackStartBesideTheirWriter(String reader) {
    String file =
        """
        services:
          %s: {image: web, volumes: ["data:/data:ro"], deploy: {replicas: 4}}
          db: {image: db, volumes: ["data:/data"]}
        volumes: {data: {}}
        """
            .formatted(reader);

    user.stacks().deployText(file, ComposeOptions.of("shop"));
    settle();

    assertThat(hosts("shop_db")).hasSize(1);
    assertThat(hosts("shop_" + reader)).hasSize(4).hasSameElementsAs(hosts("shop_db"));
  }

  @Test
  void aTaskThatAwaitsADependencyBindsNoVolume() {
    user.services()
        .create(ServiceSpec.of("first", "job").withMode(new ServiceMode.ReplicatedJob(1, 1)));
    Dependency first = new Dependency("first", Dependency.DependencyCondition.COMPLETED, false);

    user.services().create(DB.withTask(DB.task().withDependsOn(List.of(first))));
    sim.pass(Duration.ofSeconds(10));
    assertThat(user.volumes().list()).isEmpty();

    settle();
    assertThat(hosts("db")).hasSize(1);
    assertThat(user.volumes().list()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"released", "superseded"})
  void aFormerCopyIsUsedOnlyAfterAccept(String kind) {
    createOn("w1", DB);
    if (kind.equals("superseded")) {
      moveTo("w2");
    }
    scale(0);
    if (kind.equals("superseded")) {
      user.volumes().delete("data@w2");
    } else {
      user.volumes().release("data");
    }
    set("m1", Availability.PAUSE);
    set("w2", Availability.PAUSE);

    scale(1);
    assertWaits("db", "has no other copy", "swarm4j volume accept --scope acme data NODE");

    user.volumes().accept("data", "w1");
    settle();
    assertThat(hosts("db")).containsExactly("w1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"accept", "delete"})
  void aReleasedCopyThatItsNodeHasYetToListIsNotUsed(String remedy) {
    createOn("w1", DB);
    scale(0);
    rebootWithoutDisk();
    user.volumes().release("data");
    set("m1", Availability.PAUSE);
    set("w2", Availability.PAUSE);
    settle();

    copyTo("w1");
    scale(1);
    assertWaits("db", "node w1 has a former or released copy", "accept --scope acme data w1");

    if (remedy.equals("accept")) {
      user.volumes().accept("data", "w1");
    } else {
      user.volumes().delete("data");
    }
    settle();
    assertThat(hosts("db")).containsExactly("w1");
    assertThat(doctor()).isEmpty();
  }

  @Test
  void aWaitingTaskDoesNotStartOnAVolumeThatWasReleasedWhileItsNodeWasCutOff() {
    createOn("w1", APP);
    rebootWithoutDisk();
    cluster.network().partition(List.of("w1"), List.of("m1"));
    user.volumes().release("data");

    copyTo("w1");
    settle();

    assertThat(cluster.runtime("w1").running()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFurtherReplicaTakesACopyThatWasMadeByHandOnlyAfterAccept(boolean isListed) {
    createOn("w1", onePerNode(DB));
    set("m1", Availability.PAUSE);

    copyTo("w2");
    if (isListed) {
      settle();
    }
    scale(2);
    assertWaits("db", "swarm4j volume accept --scope acme data");

    user.volumes().accept("data", "w2");
    settle();
    assertThat(hosts("db")).containsExactlyInAnyOrder("w1", "w2");
  }

  @Test
  void aDatabaseStartsEmptyOnAnotherNodeAfterARelease() {
    createOn("w1", DB);
    scale(0);

    user.volumes().release("data");
    scale(1);

    assertThat(hosts("db")).hasSize(1).doesNotContain("w1");
    assertThat(disk("w1")).containsKey(data);
  }

  @Test
  void aCacheMovesAtOnceAndItsCopiesAreListedAndDeleted() {
    createOn("w1", preferring(DB));
    crash("db");
    assertThat(hosts("db")).containsExactly("w1");

    set("m1", Availability.PAUSE);
    set("w1", Availability.DRAIN);
    settle();
    set("w1", Availability.ACTIVE);
    crash("db");

    assertThat(hosts("db")).containsExactly("w2");
    assertThat(doctor()).isEmpty();
    assertThat(user.volumes().list())
        .map(Volume::qualifiedName)
        .containsExactly("data@w1", "data@w2");
    user.volumes().delete("data@w1");
    settle();
    assertThat(disk("w1")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void prefersHasNoEffectOnANameThatAnotherServiceRequires(boolean isRemoved) {
    createOn("w1", DB);
    if (isRemoved) {
      user.services().remove("db");
    }
    set("w1", Availability.PAUSE);

    create(preferring(APP));

    assertWaits("app", "is on node w1");
  }

  @Test
  void aVolumeOnANetworkFileSystemHasNoNode() {
    actAsOperator();
    createOn("w1", mounting(DB, SHARE));

    set("w1", Availability.DRAIN);
    settle();

    assertThat(hosts("db")).hasSize(1).doesNotContain("w1");
    assertThat(user.volumes().list()).isEmpty();
  }

  @Test
  void nodesThatShareAnEngineShareItsVolumes() {
    for (String node : List.of("w1", "w2")) {
      cluster.kill(node);
      SimulatedRuntime runtime = cluster.runtime(node);
      runtime.describeAs(runtime.describe().withEngineLabels(Map.of(VolumeSites.ENGINE, "engine")));
      cluster.powerOn(node);
    }
    settle();
    createOn("w1", DB);
    copyTo("w2"); // Each simulated machine has its own disk.
    set("w1", Availability.PAUSE);

    create(READER);

    assertThat(hosts("reader")).containsExactly("w2");
  }

  @ParameterizedTest
  @CsvSource({"db, 0", "app, 1"})
  void onlyTheFolderOfAServerTiesItsTaskToANode(String image, int moved) {
    actAsOperator();
    createOn("w1", mounting(DB, FOLDER).withImage(image));

    cluster.powerOff("w1", false);
    settle();

    assertThat(hosts("db")).hasSize(moved);
    assertThat(doctor().contains("folder /srv/data of db.1 is on node w1")).isEqualTo(moved == 0);
  }

  @Test
  void anExplicitRequiresRecordsAnyWritableFolder() {
    actAsOperator();
    createOn("w1", mounting(APP, FOLDER).withLocalDataRequired());

    set("w1", Availability.DRAIN);
    settle();

    assertWaits("app", "folder /srv/data of app.1 is on node w1");
  }

  @Test
  void aFolderCanBeReleasedButNeverDeleted() {
    actAsOperator();
    createOn("w1", mounting(DB, FOLDER));
    cluster.powerOff("w1", false);
    settle();

    assertThatThrownBy(() -> user.volumes().delete("/srv/data"))
        .hasMessageContaining("the swarm never deletes the folder /srv/data");
    user.volumes().release("/srv/data");
    settle();

    assertThat(hosts("db")).hasSize(1).doesNotContain("w1");
  }

  @Test
  void aStoredPolicyThatDoesNotAwaitRemovedNodesGivesNothingUp() {
    sim.swarm().scopes().setPolicy("acme", ScopePolicy.NONE.withAwaitsRemovedNodes(false));
    createOn("w1", DB);

    removeNode("w1");

    assertWaits("db", "which was removed from the swarm");
  }

  @Test
  void aStoredSlotWithoutARecordKeepsItsTaskAndTheCopyThatItUses() {
    createOn("w1", DB);
    copyTo("w2");
    List<TaskId> running = cluster.runtime("w1").runningTasks();
    cluster.join(
        cluster.submit(tx -> {
          List.copyOf(tx.volumes()).forEach(volume -> tx.delete(volume.id()));
          ServerClaims.end(tx, running.getFirst());
          return null;
        }));

    cluster.deposeLeader();
    settle();
    assertThat(cluster.runtime("w1").runningTasks()).isEqualTo(running);

    set("w1", Availability.DRAIN);
    settle();
    assertWaits("db", "volume data of db.1 is on node w1");
    assertThat(disk("w2")).containsKey(data);
  }
}
