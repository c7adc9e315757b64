package io.swarm4j.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens a release's swarm in which a task waits for the volume of a removed node. */
@ParameterizedClass
@MethodSource("io.swarm4j.compatibility.Released#sinceLevel5")
@Tag("slow")
class ReleasedHomesTest {
  @Parameter Released released;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void taskWaitsForTheRemovedNodeUntilItsVolumeIsReleased(int managers, @TempDir Path directory)
      throws IOException {
    released.unpack("homes-" + managers, directory);
    try (Swarm swarm = open(directory, managers)) {
      assertThat(swarm.view().cluster().spec().scopePolicy())
          .isEqualTo(ScopePolicy.NONE.withAwaitsRemovedNodes(true));
      assertThat(swarm.scopes().get("acme").policy())
          .isEqualTo(ScopePolicy.NONE.withAwaitsRemovedNodes(false).withChecksImages(false));
      assertThat(swarm.volumes().get("data").hostname()).isEqualTo("old");
      // The stored task is pinned to the removed node, so a task without a node replaces it.
      Predicate<Task> waitsWithoutNode =
          task -> task.desiredState() == TaskState.RUNNING && task.nodeId() == null;
      assertThat(
              swarm.await(
                  view -> view.tasks().stream().anyMatch(waitsWithoutNode), Duration.ofSeconds(60)))
          .isTrue();
      assertThat(swarm.services().tasks("db"))
          .filteredOn(task -> task.desiredState() == TaskState.RUNNING)
          .singleElement()
          .satisfies(task -> assertThat(task.state()).isEqualTo(TaskState.PENDING));

      swarm.volumes().release("data");

      swarm.services().awaitConverged("db", Duration.ofSeconds(60));
      assertThat(swarm.volumes().get("data").hostname()).isNotEqualTo("old");
    }
  }

  private static Swarm open(Path directory, int managers) {
    return Swarm.builder()
        .name("homes")
        .managers(managers)
        .workers(1)
        .dataDirectory(directory)
        .network(false)
        .image("db:1", task -> task.awaitStop())
        .start();
  }
}
