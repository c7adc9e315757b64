package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a writer waits for real data, and never for a copy that was only read. */
@Tag("slow")
class EmptyCopiesTest extends VolumeFixture {
  private static final ServiceSpec LOGGING = ServiceSpec.of("db", "db").withVolume("log", "/log");

  private void addDataVolume() {
    user.services().update("db", spec -> spec.withVolume("data", "/data"));
    settle();
  }

  private boolean hasBothVolumes() {
    return cluster.runtime("w1").containers().stream()
        .anyMatch(task ->
            task.isRunning() && task.context().service().task().container().mounts().size() == 2);
  }

  @Test
  void aWriterStaysWithItsDataAndTheReaderOfItsNewVolumeFollows() {
    createOn("w2", READER);
    createOn("w1", LOGGING);
    addDataVolume();

    assertThat(hasBothVolumes()).isTrue();
    assertThat(user.services().explain("db").problems()).isEmpty();
    assertThat(hosts("reader")).containsExactly("w2");
    crash("reader");
    assertThat(hosts("reader")).containsExactly("w1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"available", "paused", "down", "removed", "missing", "unknown"})
  void aWriterOnlyPrefersTheCopyOfAReader(String state) {
    createOn("w1", READER);
    switch (state) {
      case "paused" -> set("w1", Availability.PAUSE);
      case "down", "removed" -> {
        cluster.powerOff("w1", false);
        settle();
        if (state.equals("removed")) {
          cluster.removeWorker("w1");
        }
      }
      case "missing" -> {
        rebootWithoutDisk();
        set("m1", Availability.PAUSE);
        set("w2", Availability.PAUSE);
      }
      case "unknown" -> {
        cluster.powerOff("w1", false);
        cluster.deposeLeader();
      }
      default -> {}
    }
    user.services().create(DB);
    sim.pass(Duration.ofSeconds(5));

    assertThat(hosts("db")).hasSize(1);
    assertThat(hosts("db").contains("w1"))
        .isEqualTo(List.of("available", "missing").contains(state));
    assertThat(user.services().explain("db").problems()).isEmpty();
  }

  @Test
  void aRenamedWriterGoesToItsDataAndNotToTheReaderOfItsFirstVolume() {
    createOn("w1", LOGGING.withName("former"));
    user.services().remove("former");
    createOn("w2", READER);
    user.services().create(DB.withVolume("log", "/log"));
    settle();
    assertThat(hosts("db")).containsExactly("w1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"accepted", "own", "unknown use", "reader"})
  void aCopyThatMayHoldDataStillBinds(String kind) {

    createOn("w1", kind.equals("own") ? READER.withName("db") : READER);
    if (kind.equals("accepted")) {
      user.volumes().accept("data", "w1");
    }
    user.services().remove(kind.equals("own") ? "db" : "reader");
    settle();
    if (kind.equals("unknown use")) {
      Level9.migrateFrom(sim);
    }
    set("w1", Availability.PAUSE);
    user.services().create(kind.equals("reader") ? READER.withName("db") : DB);
    settle();

    assertThat(hosts("db")).isEmpty();
    set("w1", Availability.ACTIVE);
    settle();
    assertThat(hosts("db")).containsExactly("w1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"accept", "remove"})
  void theReasonForDataOnTwoNodesNamesRemediesThatWork(String remedy) {
    createOn("w2", DB.withName("shipper"));
    createOn("w1", LOGGING);
    addDataVolume();
    user.services().create(READER);
    settle();
    assertThat(hasBothVolumes()).isFalse();
    assertThat(doctor())
        .contains(
            "stop the services reader, shipper, and then",
            "swarm4j volume accept --scope acme data@w2 w1",
            "docker volume rm data@w2",
            ":ro");

    scale("shipper", 0);
    scale("reader", 0);
    assertThat(doctor()).contains("is on another node").doesNotContain("stop the service");
    if (remedy.equals("accept")) {
      copyTo("w1");
      user.volumes().accept("data@w2", "w1");
    } else {
      user.volumes().delete("data@w2");
    }
    settle();
    assertThat(hasBothVolumes()).isTrue();
  }

  @Test
  void aReadersOtherVolumeDoesNotDrawANewReplicaToTheFilesOfTheFirst() {
    String file =
        """
        services:
          db: {image: db, volumes: ["data:/data"]}
          reader: {image: reader, volumes: ["data:/data:ro", "config:/config:ro"], deploy: {replicas: 2}}
        volumes: {data: {}, config: {}}
        """;
    user.stacks().deployText(file, ComposeOptions.of("shop"));
    settle();
    scale("shop_db", 2);
    assertThat(hosts("shop_db")).hasSize(2).doesNotHaveDuplicates();
  }

  @Test
  void aNewReplicaDoesNotShareTheFilesOfTheSlotThatItsReaderFollowed() {
    createOn("w1", DB);
    user.services().create(READER.withReplicas(2));
    settle();
    scale(2);

    assertThat(hosts("db")).hasSize(2).doesNotHaveDuplicates();
    assertThat(hosts("reader")).containsExactly("w1", "w1");
    crash("reader");
    assertThat(hosts("reader")).containsExactlyInAnyOrderElementsOf(hosts("db"));
  }
}
