package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.agent.internal.ForwardingRuntime;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how a node uses the volume listings of a runtime that may fail or hang. */
class VolumeListingTest {
  private static final CompletionStage<List<Held>> PRESENT =
      CompletableFuture.completedFuture(List.of(new Held(null, "data")));

  private final VirtualTime time = new VirtualTime(1);
  private CompletionStage<List<Held>> listing = PRESENT;
  private int listings;
  private final Swarm swarm =
      Swarm.builder()
          .time(time)
          .network(false)
          .runtime((node, _, loop) ->
              new ForwardingRuntime(SimulatedRuntime.instant(loop, time.newChance())) {
                @Override
                public CompletionStage<List<Held>> heldVolumes() {
                  listings++;
                  return listing;
                }
              })
          .start();

  @AfterEach
  void close() {
    swarm.close();
  }

  private void create(String policy) {
    swarm
        .services()
        .create(
            ServiceSpec.of("db", "db")
                .withVolume("data", "/data")
                .withLabel("swarm4j.moves.local-data", policy));
    time.advance(Duration.ofSeconds(10));
  }

  private TaskStatus restart() {
    for (int replicas : List.of(0, 1)) {
      swarm.services().scale("db", replicas);
      time.advance(Duration.ofSeconds(12));
    }
    return swarm.tasks().get("db.1").status();
  }

  @Test
  void eachStartListsTheVolumesOnce() {
    listings = 0;
    create("requires");
    assertThat(restart().state()).isEqualTo(TaskState.RUNNING);
    assertThat(listings).as("two starts, and two periodic listings in 34 s").isEqualTo(4);
  }

  @Test
  void aRuntimeThatReportsNoVolumesRunsTheTask() {
    listing = CompletableFuture.completedFuture(List.of());
    create("requires");
    assertThat(restart().state()).isEqualTo(TaskState.RUNNING);
  }

  @Test
  void aFailingEngineProvesNothingAboutAVolume() {
    create("requires");
    listing = CompletableFuture.failedFuture(new UnavailableException("no answer"));

    assertThat(restart().err()).contains("volume data cannot be checked");
    assertThat(swarm.volumes().explain("data").toString()).doesNotContain("missing");
    assertThatThrownBy(() -> swarm.volumes().accept("data", "m1"))
        .hasMessageContaining("has not confirmed");

    listing = PRESENT;
    time.advance(Duration.ofSeconds(10));
    assertThat(swarm.tasks().get("db.1").state()).isEqualTo(TaskState.RUNNING);
  }

  @ParameterizedTest
  @CsvSource({"requires, PREPARING", "prefers, RUNNING"})
  void aHangingListingKeepsOnlyATaskThatRequiresItsData(String policy, TaskState state) {
    create(policy);
    listing = new CompletableFuture<>();
    assertThat(restart().state()).isEqualTo(state);
  }
}
