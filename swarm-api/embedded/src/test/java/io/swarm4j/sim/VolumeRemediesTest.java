package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that each wait for data says why, and that the remedies which it names work. */
class VolumeRemediesTest extends VolumeFixture {

  @ParameterizedTest
  @ValueSource(strings = {"accept", "delete"})
  void anUpdateThatNeedsVolumesOfTwoNodesKeepsItsTaskAndNamesRemediesThatWork(String remedy) {
    createOn("w2", APP);
    createOn("w1", ServiceSpec.of("db", "db").withVolume("log", "/log"));
    List<TaskId> old = cluster.runtime("w1").runningTasks();

    update("db", spec -> spec.withVolume("data", "/data"));

    assertThat(cluster.runtime("w1").runningTasks()).isEqualTo(old);
    assertReported(
        "db",
        "volume log is on node w1, but volume data is on node w2",
        "stop the tasks that use it",
        "swarm4j volume accept --scope acme data@w2 NODE",
        "docker volume rm data@w2");

    scale("app", 0);
    if (remedy.equals("accept")) {
      copyTo("w1");
      user.volumes().accept("data@w2", "w1");
    } else {
      user.volumes().delete("data@w2");
    }
    settle();
    assertThat(cluster.runtime("w1").runningTasks()).hasSize(1).isNotEqualTo(old);
  }

  @Test
  void theFolderOfAMachineThatHasJoinedAgainMustBeAccepted() {
    actAsOperator();
    createOn("w1", mounting(DB, FOLDER));
    join("w1", removeNode("w1"));
    assertWaits("db", "swarm4j volume accept /srv/data@w1 w1");

    user.volumes().accept("/srv/data@w1", "w1");
    settle();

    assertThat(hosts("db")).containsExactly("w1");
  }

  @Test
  void aReplicaOnAShareIsNotToldOfALimitForEachNode() {
    actAsOperator();
    create(mounting(DB, SHARE).withReplicas(2));

    assertWaits("db", "runs the same server on volume data", "{{.Task.Slot}}");
    assertThat(doctor()).doesNotContain("max_replicas_per_node");
  }

  @Test
  void aVolumeThatAReplicaNoLongerMountsKeepsNoOtherReplicaAway() {
    set("m1", Node.Availability.PAUSE);
    create(onePerNode(mounting(DB, Mount.volume("old", "/data"))));
    String first = hosts("db").getFirst();
    set(first, Node.Availability.DRAIN);
    update("db", spec -> mounting(spec, Mount.volume("data", "/data")));
    set(first, Node.Availability.ACTIVE);

    scale(2);

    assertThat(hosts("db")).containsExactlyInAnyOrder("w1", "w2");
  }

  @Test
  void aReplicaThatHasUsedASharedRecordIsToldThatALimitForEachNodeCannotMoveIt() {
    createOn("w1", DB.withImage("app").withReplicas(2));

    scale(0);
    update("db", spec -> spec.withImage("db").withReplicas(2));
    assertWaits("db", "runs the same server on volume data", "{{.Task.Slot}}");
    assertThat(doctor()).doesNotContain("max_replicas_per_node");

    scale(0);
    update("db", spec -> onePerNode(spec.withImage("app").withReplicas(2)));
    assertWaits("db", "remove max_replicas_per_node, because another replica has its data there");

    update("db", spec -> CarefulOperator.withPlacement(spec, _ -> Placement.ANYWHERE));
    assertThat(hosts("db")).containsExactly("w1", "w1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"machine", "disk"})
  void aDeletedVolumeThatReturnsIsNotUsedWithoutAccept(String absent) {
    createOn("w1", DB);
    scale(0);
    if (absent.equals("disk")) {
      rebootWithoutDisk();
      user.volumes().delete("data");
      settle();
      copyTo("w1");
    } else {
      cluster.powerOff("w1", false);
      user.volumes().delete("data");
      join("w1", removeNode("w1"));
    }
    settle();

    scale(1);

    assertThat(hosts("db")).hasSize(1).doesNotContain("w1");
  }
}
