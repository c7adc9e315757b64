package io.swarm4j.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.store.View;
import io.swarm4j.volume.internal.TaskGrants;
import io.swarm4j.volume.internal.VolumeCopies;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks each conversion of the migration on data that needs it. The source of the program that has
 * written the data is beside that data.
 *
 * <p>The services may run only on workers. A swarm that starts without its workers therefore keeps
 * all stored tasks, and shows the result of the migration alone.
 */
@ParameterizedClass
@ValueSource(ints = {1, 3})
@Tag("slow")
@Timeout(240)
class ReleasedMigrationsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @Parameter int managers;
  @TempDir Path directory;

  private Properties expected;

  private void unpack(String version, String data) throws IOException {
    expected = Released.expected(new Released(version).unpack(data + "-" + managers, directory));
  }

  private Swarm open(String name, int workers) {
    return Swarm.builder()
        .name(name)
        .managers(managers)
        .workers(workers)
        .dataDirectory(directory)
        .network(false)
        .image("db:1", task -> task.awaitStop())
        .image("once:1", task -> {})
        .start();
  }

  private Task stored(View view, String key) {
    return view.task(TaskId.parse(expected.getProperty(key + ".task")));
  }

  @Test
  void slotsOfLevel2GetTheirHomesFromTheirTasksAndReturnToThem() throws IOException {
    unpack("0.2.0", "volumes");

    try (Swarm swarm = open("volumes", 0)) {
      assertThat(swarm.view().cluster().featureLevel()).isEqualTo(FeatureLevel.OLDEST);
      assertThat(swarm.volumes().list())
          .map(Volume::qualifiedName)
          .containsExactly(
              "ended-data@w2",
              "moved-data@w3",
              "shard-1@w3",
              "shard-2@w1",
              "shard-3@w2",
              "stayed-data@w1");
      swarm.nodes().availability("w1", Availability.PAUSE);
    }

    try (Swarm swarm = open("volumes", 3)) {
      var stayed = swarm.services().get("stayed").id();
      assertThat(
              swarm.await(
                  view ->
                      view.tasksOf(stayed).stream()
                          .anyMatch(task ->
                              task.state() == TaskState.PENDING
                                  && task.status().err().contains("is on node w1")),
                  LIMIT))
          .as("stayed.1 waits for w1")
          .isTrue();
      swarm.services().awaitConverged("moved", LIMIT);
      assertThat(swarm.tasks().get("moved.1").nodeId()).isEqualTo(swarm.nodes().get("w3").id());
    }
  }

  /**
   * The nodes of 0.8.0 have not reported which volumes are local. Those of 0.9.0 have, in a swarm
   * whose upgrade was never finished.
   */
  @ParameterizedTest
  @CsvSource({"0.8.0, writers", "0.9.0, unfinished-writers", "0.9.0, writers"})
  void singleWritersHaveTheirHomesAndStoppingTasksTheirGrants(String version, String data)
      throws IOException {
    unpack(version, data);

    try (Swarm swarm = open("writers", 0)) {
      View view = swarm.view();
      assertThat(view.cluster().featureLevel()).isEqualTo(FeatureLevel.OLDEST);
      assertThat(view.volumes().stream().filter(volume -> !volume.claims().isEmpty()))
          .allSatisfy(volume -> {
            String service = volume.claims().getFirst().service();
            assertThat(volume.home()).hasToString(expected.getProperty(service + ".node"));
            assertThat(VolumeCopies.of(view, volume).users())
                .isEqualTo(Map.of(service, new CopyFacts.Use(true, true)));
          })
          .map(Volume::name)
          .containsExactlyInAnyOrder("labelled-data", "relabelled-data", "settled-data");
      assertThat(TaskGrants.wasNeverReleased(view, stored(view, "withheld"))).isTrue();
      assertThat(TaskGrants.longestStopGrace(view, stored(view, "stopping"))).hasMinutes(10);
    }
  }
}
