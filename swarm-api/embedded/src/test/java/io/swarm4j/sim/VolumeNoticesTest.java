package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Mount;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Notice;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the swarm says what it does not protect, for as long as the condition lasts. */
@Tag("slow")
class VolumeNoticesTest extends VolumeFixture {
  private void declare(String image, String path) {
    NODES.forEach(node -> cluster.machine(node).disk.imageVolumes.put(image, List.of(path)));
  }

  @ParameterizedTest
  @CsvSource({
    "requires, 1",
    "prefers, 0",
    "read-only, 0",
    "socket, 0",
    "constrained, 0",
    "global, 0",
    "single writer, 0"
  })
  void onlyAWritableFolderOfAServiceThatCanMoveAndRequiresItsDataIsReported(
      String kind, int count) {
    Mount folder = Mount.bind(kind.equals("socket") ? "/run/app.sock" : "/srv/db", "/data");
    ServiceSpec spec =
        with(
            "requires",
            ServiceSpec.of("db", "db").withMount(folder.withReadOnly(kind.equals("read-only"))));
    sim.swarm()
        .services()
        .create(
            switch (kind) {
              case "prefers" -> preferring(spec);
              case "constrained" -> spec.withConstraint("node.hostname==w1");
              case "global" -> spec.withMode(new ServiceMode.Global());
              case "single writer" -> spec.withLabel("swarm4j.storage.single-writer", "/data");
              default -> spec;
            });
    settle();
    assertThat(notices(Notice.Kind.UNPROTECTED_BIND_MOUNT)).hasSize(count);
    assertThat(sim.swarm().services().explain("db").problems()).hasSize(count);
    assertThat(cluster.runningTasks()).isPositive();
  }

  @ParameterizedTest
  @CsvSource({
    "/data/base, 1",
    "/data//base/, 1",
    "/data, 0",
    "/data/, 0",
    "/database, 0",
    "/, 0",
    "'', 0"
  })
  void onlyAnImagesVolumeBelowAMountIsReported(String path, int count) {
    declare("db", path);
    createOn("w1", DB);
    assertThat(notices(Notice.Kind.IMAGE_VOLUME_BELOW_MOUNT)).hasSize(count);
    assertThat(hosts("db")).containsExactly("w1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"mount", "image"})
  void theNoticeOfAnImagesVolumeLastsUntilItsCauseIsGone(String change) {
    declare("db", "/data/base");
    createOn("w1", DB);
    crash("db");
    cluster.deposeLeader();
    settle();
    assertNotice(
        Notice.Kind.IMAGE_VOLUME_BELOW_MOUNT, "db", "not in data", "mount a volume at /data/base");

    acme.services()
        .update(
            "db",
            spec ->
                change.equals("mount")
                    ? spec.withVolume("base", "/data/base")
                    : spec.withImage("db:2"));
    settle();
    assertThat(notices(Notice.Kind.IMAGE_VOLUME_BELOW_MOUNT)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theImagesVolumeIsReportedForARunningTaskThatWasStoredWithoutIt(boolean adopted) {
    declare("db", "/data/base");
    createOn("w1", DB);
    List<TaskId> running = cluster.runtime("w1").runningTasks();
    if (adopted) {
      cluster.kill("w1");
    }
    cluster.join(
        cluster.submit(tx -> {
          Task task = tx.task(running.getFirst());
          return tx.put(
              task.withStatus(
                  task.status()
                      .withContainer(task.status().container().withImageVolumes(List.of()))));
        }));

    if (adopted) {
      cluster.powerOn("w1");
    } else {
      cluster.deposeLeader();
    }
    settle();

    assertNotice(Notice.Kind.IMAGE_VOLUME_BELOW_MOUNT, "db", "/data/base");
    assertThat(cluster.runtime("w1").runningTasks()).isEqualTo(running);
  }

  @ParameterizedTest
  @ValueSource(strings = {"accept", "delete"})
  void dataThatASlotHasLeftIsReportedUntilARemedyIsApplied(String remedy) {
    createOn("w1", preferring(DB));
    set("m1", Availability.PAUSE);
    set("w1", Availability.DRAIN);
    settle();
    set("w1", Availability.ACTIVE);
    crash("db");
    assertNotice(
        Notice.Kind.DATA_LEFT_BEHIND,
        "db",
        "volume data on node w1",
        "swarm4j volume accept --scope acme data@w2 w1",
        "docker volume rm data@w1");
    assertThat(doctor()).isEmpty();

    if (remedy.equals("accept")) {
      scale(0);
      acme.volumes().accept("data@w2", "w1");
      scale(1);
      assertThat(hosts("db")).containsExactly("w1");
    }
    acme.volumes().delete(remedy.equals("accept") ? "data@w2" : "data@w1");
    settle();
    assertThat(notices(Notice.Kind.DATA_LEFT_BEHIND)).isEmpty();
    assertThat(acme.services().explain("db").problems()).isEmpty();
  }

  @Test
  void aLeftCopyOfRequiredDataStaysAFindingAndIsAlsoExplained() {
    createOn("w1", DB);
    moveTo("w2");
    assertThat(doctor()).contains("node w1 holds a copy of volume data that no slot uses");
    assertThat(notices(Notice.Kind.DATA_LEFT_BEHIND)).isEmpty();
    assertThat(acme.services().explain("db").toString()).contains("volume data on node w1");
  }

  @Test
  void aReaderThatTakesOverALeftCopyDoesNotHideIt() {
    createOn("w1", preferring(DB));
    set("m1", Availability.PAUSE);
    set("w1", Availability.DRAIN);
    settle();
    set("w1", Availability.ACTIVE);
    createOn("w1", preferring(READER));
    assertNotice(Notice.Kind.DATA_LEFT_BEHIND, "db", "volume data on node w1");
  }
}
