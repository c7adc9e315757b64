package io.swarm4j;

import static io.swarm4j.SimSwarm.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.compose.Stack;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.UpdatePolicy.WhilePaused;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks which paused updates are resumed when a program applies its spec again. */
class FailedStartsTest {
  private static final SimulatedImage UNPULLED = SimulatedImage.INSTANT.withPrepareFailure(1);
  private static final SimulatedImage UNSTARTED = SimulatedImage.INSTANT.withStartFailure(1);
  private static final ServiceSpec WEB = ServiceSpec.of("web", "web:1").withReplicas(4);

  private final SimSwarm sim = SimSwarm.workers(1);

  enum Call {
    APPLY((swarm, spec) -> swarm.services().apply(spec)),
    DECLARE((swarm, spec) -> swarm.stacks().declare("shop", spec)),
    DEPLOY((swarm, spec) ->
        swarm
            .stacks()
            .deploy(
                new Stack(
                    "shop", List.of(spec), List.of(), List.of(), List.of(), List.of(), List.of())));

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    final BiConsumer<Swarm, ServiceSpec> applies;

    Call(BiConsumer<Swarm, ServiceSpec> applies) {
      this.applies = applies;
    }
  }

  @AfterEach
  void close() {
    sim.close();
  }

  static List<Arguments> pauses() {
    List<Arguments> all = new ArrayList<>();
    for (SimulatedImage failure : List.of(UNPULLED, UNSTARTED)) {
      for (UpdateOrder order : UpdateOrder.values()) {
        for (RestartCondition restart : List.of(RestartCondition.ANY, RestartCondition.NONE)) {
          for (WhilePaused whilePaused : WhilePaused.values()) {
            for (int parallelism : List.of(1, 2)) {
              UpdatePolicy policy =
                  UpdatePolicy.DEFAULT
                      .withOrder(order)
                      .withWhilePaused(whilePaused)
                      .withParallelism(parallelism);
              ServiceSpec spec =
                  WEB.withUpdate(policy).withRestart(RestartPolicy.DEFAULT.withCondition(restart));
              all.add(
                  Arguments.of(Call.values()[all.size() % Call.values().length], spec, failure));
            }
          }
        }
      }
    }
    return all;
  }

  private ServiceSpec pause(Call call, ServiceSpec first, SimulatedImage failure) {
    call.applies.accept(sim.swarm, first);
    sim.converged("web");
    sim.behave("web:2", failure);
    ServiceSpec second = first.withImage("web:2");
    call.applies.accept(sim.swarm, second);
    sim.pass(LONG);
    assertThat(state()).isEqualTo(UpdateStatus.State.PAUSED);
    return second;
  }

  private UpdateStatus.State state() {
    return sim.services().get("web").updateStatus().state();
  }

  private List<TaskId> running(String image) {
    return sim.running("web").stream()
        .filter(task -> sim.swarm.view().specOf(task).task().container().image().equals(image))
        .map(Task::id)
        .toList();
  }

  @ParameterizedTest(name = "[{index}] {0}")
  @MethodSource("pauses")
  void repeatedCallStopsNoFurtherTaskUntilTheCauseIsGone(
      Call call, ServiceSpec first, SimulatedImage failure) {
    ServiceSpec second = pause(call, first, failure);
    List<TaskId> survivors = running("web:1");

    for (int start = 0; start < 3; start++) {
      Instant now = sim.time.now();
      call.applies.accept(sim.swarm, second);
      sim.pass(LONG.multipliedBy(10));
      assertThat(sim.services().get("web").rollouts().get(0).endedAt()).isAfterOrEqualTo(now);
      assertThat(state()).isEqualTo(UpdateStatus.State.PAUSED);
      assertThat(running("web:1")).containsExactlyElementsOf(survivors);
    }

    sim.behave("web:2", SimulatedImage.INSTANT);
    call.applies.accept(sim.swarm, second);
    sim.pass(LONG.multipliedBy(10));
    assertThat(state())
        .as(sim.services().explain("web").toString())
        .isEqualTo(UpdateStatus.State.COMPLETED);
    assertThat(running("web:2")).hasSize(4);
  }

  @Test
  void resumedUpdateBeginsWithTheFailedSlotWhateverItsNumber() {
    ServiceSpec first = WEB.withUpdate(UpdatePolicy.DEFAULT.withParallelism(0));
    sim.services().apply(first);
    sim.converged("web");
    String broken = sim.host(sim.running("web").get(1));
    sim.behave("web:2", SimulatedImage.INSTANT.withPrepareDelay(Duration.ofHours(1)));
    sim.runtimes.get(broken).behave("web:2", UNPULLED);
    sim.services().apply(first.withImage("web:2"));
    sim.pass(LONG);
    List<TaskId> survivors = running("web:1");
    sim.behave("web:2", UNPULLED);

    sim.services().apply(first.withImage("web:2"));
    sim.pass(LONG);

    assertThat(state()).isEqualTo(UpdateStatus.State.PAUSED);
    assertThat(running("web:1")).hasSize(4).containsExactlyElementsOf(survivors);
  }

  @ParameterizedTest
  @EnumSource
  void pauseAfterACrashStaysAndSaysHowToResume(Call call) {
    ServiceSpec second = pause(call, WEB, SimulatedImage.exits(Duration.ofSeconds(1), 1));
    Instant paused = sim.services().get("web").rollouts().get(0).endedAt();
    sim.behave("web:2", SimulatedImage.INSTANT);

    call.applies.accept(sim.swarm, second);

    assertThat(sim.services().await("web", LONG))
        .isInstanceOf(Convergence.Paused.class)
        .asString()
        .contains(" at " + paused.truncatedTo(ChronoUnit.SECONDS), "update(\"web\", spec -> spec)");
    sim.services().update("web", spec -> spec);
    assertThat(sim.services().await("web", LONG.multipliedBy(10)).isConverged()).isTrue();
  }

  @Test
  void transactionResumesNothing() {
    ServiceSpec second = pause(Call.APPLY, WEB, UNPULLED);

    sim.swarm.transact("again", tx -> tx.apply(second));

    assertThat(state()).isEqualTo(UpdateStatus.State.PAUSED);
  }

  @Test
  void heldReleaseStaysHeld() {
    ServiceSpec first = WEB.withUpdate(UpdatePolicy.DEFAULT.withCanaries(1));
    ServiceSpec second = pause(Call.APPLY, first, UNPULLED);
    Service held = sim.services().get("web");

    sim.services().apply(second);

    assertThat(sim.services().get("web")).isEqualTo(held);
  }
}
