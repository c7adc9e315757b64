package io.swarm4j.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a swarm from before 0.3.0 stores no volumes until its upgrade is finished. */
@ParameterizedClass
@MethodSource("io.swarm4j.compatibility.Released#beforeLevel3")
@Tag("slow")
@Timeout(240)
class ReleasedVolumesTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @Parameter Released released;
  @TempDir Path directory;

  @BeforeEach
  void unpack() throws Exception {
    released.unpack("embedded-1", directory);
  }

  private Swarm open() {
    return Swarm.builder()
        .workers(1)
        .dataDirectory(directory)
        .image("web", task -> task.awaitStop())
        .image("job", task -> {})
        .start();
  }

  private static Map<String, String> policy(String policy) {
    return Map.of("swarm4j.moves.local-data", policy);
  }

  /** Creates a database that runs on w1. Only its volume ties it to that node. */
  private static ServiceId database(Swarm swarm) {
    ServiceSpec db = ServiceSpec.of("db", "web").withLabels(policy("requires"));
    List<Mount> mounts = List.of(Mount.volume("data", "/data"));
    swarm.nodes().availability("m1", Availability.PAUSE);
    ServiceId id =
        swarm
            .services()
            .create(db.withTask(db.task().withContainer(db.task().container().withMounts(mounts))))
            .id();
    assertRunsOn(swarm, "w1");
    swarm.nodes().availability("m1", Availability.ACTIVE);
    return id;
  }

  private static void assertRunsOn(Swarm swarm, String node) {
    swarm.services().awaitConverged("db", LIMIT);
    assertThat(swarm.tasks().get("db.1").nodeId()).isEqualTo(swarm.nodes().get(node).id());
  }

  private static void assertWaits(Swarm swarm, ServiceId db) {
    assertThat(
            swarm.await(
                view ->
                    view.tasksOf(db).stream()
                        .anyMatch(task ->
                            task.state() == TaskState.PENDING
                                && task.status()
                                    .err()
                                    .contains("volume data of db.1 is on node w1")),
                LIMIT))
        .as("db.1 waits for w1")
        .isTrue();
  }

  @Test
  void beforeTheUpgradeIsFinishedTasksShowWhereTheDataIs() throws Exception {
    try (Swarm swarm = open()) {
      ServiceId db = database(swarm);
      swarm.nodes().drain("w1", Duration.ZERO);
      assertWaits(swarm, db);
      assertThat(
              swarm.await(
                  view ->
                      view.tasksOf(db).stream()
                          .noneMatch(task -> task.state() == TaskState.RUNNING),
                  LIMIT))
          .isTrue();

      assertThat(swarm.volumes().list()).map(Volume::qualifiedName).containsExactly("data@w1");
      assertThatThrownBy(() -> swarm.volumes().release("data"))
          .isInstanceOf(ConflictException.class)
          .hasMessageContaining("finishUpgrade");
      swarm.services().update("db", spec -> spec.withLabels(policy("prefers")));

      assertRunsOn(swarm, "m1");
      assertThat(swarm.view().volumes()).isEmpty();
      assertThat(swarm.view().cluster().featureLevel()).isEqualTo(released.featureLevel());
    }
  }

  @Test
  void slotsGetTheirHomesFromTheirTasksAndKeepThem() {
    ServiceId db;
    try (Swarm swarm = open()) {
      db = database(swarm);
      swarm.finishUpgrade();
      assertThat(swarm.view().volumes()).map(Volume::qualifiedName).containsExactly("data@w1");
      swarm.services().scale("db", 0);
      assertThat(swarm.await(view -> view.tasksOf(db).isEmpty(), LIMIT)).isTrue();
    }

    try (Swarm swarm = open()) {
      swarm.nodes().availability("w1", Availability.PAUSE);
      swarm.services().scale("db", 1);
      assertWaits(swarm, db);
      swarm.nodes().availability("w1", Availability.ACTIVE);
      assertThat(
              swarm.await(
                  view ->
                      view.tasksOf(db).stream().anyMatch(task -> task.state() == TaskState.RUNNING),
                  LIMIT))
          .isTrue();

      assertRunsOn(swarm, "w1");
    }
  }
}
