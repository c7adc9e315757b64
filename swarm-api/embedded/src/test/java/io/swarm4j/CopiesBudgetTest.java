package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Payload;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a task's files count against its scope's byte quota until the task has ended. */
class CopiesBudgetTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final String LARGE = "x".repeat(100_000);
  private static final SimulatedImage SLOW_TO_STOP =
      SimulatedImage.builder().ignoresStop(true).build();

  private final VirtualTime time = new VirtualTime(1);
  private final Swarm root =
      Swarm.builder()
          .time(time)
          .network(false)
          .runtime((node, _, loop) ->
              new SimulatedRuntime(loop, time.newChance(), Map.of("web:1", SLOW_TO_STOP)))
          .start();
  private final Swarm acme =
      root.scopes()
          .create("acme", ScopeQuota.NONE.with(ScopeQuota.Resource.STORED_BYTES, 1_000_000));

  enum Change {
    UPDATE_THAT_STALLS,
    UPDATE_THAT_MAY_ROLL_BACK,
    SMALLER_VERSION,
    SCALING_DOWN,
    REMOVAL
  }

  @AfterEach
  void close() {
    root.close();
  }

  @ParameterizedTest
  @EnumSource
  void copiesThatNoSpecAsksForAnyMoreCountUntilTheirTasksHaveEnded(Change change) {
    acme.secrets().create(secret("first", LARGE));
    acme.secrets().create(secret("second", LARGE));
    var first = acme.services().create(service("first").withSecret("first")).id();
    assertThat(acme.services().await("first", MINUTE).isConverged()).isTrue();

    switch (change) {
      case UPDATE_THAT_STALLS ->
          acme.services()
              .update(
                  "first",
                  spec ->
                      spec.withTask(
                          service("first")
                              .task()
                              .withPlacement(Placement.constrained("node.platform.os == none"))));
      case UPDATE_THAT_MAY_ROLL_BACK -> {
        UpdatePolicy watchful =
            UpdatePolicy.builder()
                .parallelism(0)
                .monitor(Duration.ofHours(1))
                .failureAction(UpdatePolicy.FailureAction.ROLLBACK)
                .build();
        acme.services().update("first", spec -> service("first").withUpdate(watchful));
        assertThat(
                acme.await(
                    view ->
                        view.tasksOf(first).stream()
                                .filter(task -> task.state().isTerminal())
                                .count()
                            == 6,
                    MINUTE))
            .isTrue();
      }
      case SMALLER_VERSION -> acme.secrets().addVersion(secret("first", "x"));
      case SCALING_DOWN -> acme.services().scale("first", 0);
      case REMOVAL -> acme.services().remove("first");
    }

    ServiceSpec second = service("second").withSecret("second");
    assertThatThrownBy(() -> acme.services().create(second))
        .hasMessageContainingAll("stored-bytes", "wait until earlier tasks have ended");
    if (change != Change.REMOVAL) {
      acme.services().remove("first");
    }
    assertThat(acme.await(view -> view.tasksOf(first).isEmpty(), MINUTE)).isTrue();
    acme.services().create(second);
    assertThat(acme.services().await("second", MINUTE).isConverged()).isTrue();
  }

  @Test
  void anUpdateNeedsNoRoomForBothItsOldAndItsNewTasks() {
    acme.secrets().create(secret("first", LARGE));
    acme.services().create(service("first").withSecret("first"));
    assertThat(acme.services().await("first", MINUTE).isConverged()).isTrue();

    acme.services().update("first", spec -> spec.withEnv("A", "b"));

    assertThat(acme.services().await("first", MINUTE.multipliedBy(5)).isConverged()).isTrue();
  }

  private static ServiceSpec service(String name) {
    return ServiceSpec.of(name, "web:1").withReplicas(6);
  }

  private static SecretSpec secret(String name, String text) {
    return new SecretSpec(name, Map.of(), Payload.of(text), false);
  }
}
