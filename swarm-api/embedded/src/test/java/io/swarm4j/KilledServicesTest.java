package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Reason;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.ComposeProject;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Kills services with Compose's meaning, as the plain API and as JUnit label them. */
@Tag("slow")
class KilledServicesTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final CountDownLatch crash = new CountDownLatch(1);
  private final Swarm swarm =
      Swarm.builder()
          .workers(1)
          .faults(true)
          .image(
              "db",
              task -> {
                crash.await();
                throw new IllegalStateException("crashed");
              })
          .start();

  @AfterEach
  void close() {
    crash.countDown();
    swarm.close();
  }

  private TaskId start(String label) {
    ServiceSpec db =
        ServiceSpec.of("db", "db")
            .withConstraint("node.hostname==w1")
            .withLabels(Map.of(ComposeProject.LABEL, label));
    var never =
        db.task()
            .effectiveRestart()
            .withCondition(RestartCondition.NONE)
            .withDelay(Duration.ofMillis(1));
    swarm.services().create(db.withTask(db.task().withRestart(never)));
    assertThat(
            swarm.await(
                view -> view.tasks().stream().anyMatch(task -> task.state() == TaskState.RUNNING),
                LIMIT))
        .isTrue();
    return swarm.services().tasks("db").get(0).id();
  }

  @ParameterizedTest
  @CsvSource({
    "restart-unset, false",
    "restart-unset, true",
    "restart-killed, false",
    "restart-killed, true"
  })
  void aKilledServiceWithoutARestartPolicyComesBack(String label, boolean nodeIsDead) {
    TaskId first = start(label);

    if (nodeIsDead) {
      swarm.faults().kill("w1");
    }
    swarm.faults().kill("db");
    swarm.faults().heal();

    assertThat(
            swarm.await(
                view ->
                    view.tasks().stream()
                        .anyMatch(
                            task -> !task.id().equals(first) && task.state() == TaskState.RUNNING),
                LIMIT))
        .isTrue();
  }

  @Test
  void aKillIsRecognizedByItsMarkOrByTheTextThatAnOlderLevelStores() {
    TaskId first = start(ComposeProject.RESTART_UNSET);
    ServiceSpec spec = swarm.services().get("db").spec();

    swarm.faults().kill("db");

    assertThat(swarm.await(view -> view.task(first).state().isTerminal(), LIMIT)).isTrue();
    Task killed = swarm.view().task(first);
    TaskStatus unmarked = killed.status().withMarks(Set.of());
    TaskStatus reworded = killed.status().withReason(new Reason.Stopped("other words"));
    assertThat(ComposeProject.replaces(spec, killed.withStatus(unmarked))).isTrue();
    assertThat(ComposeProject.replaces(spec, killed.withStatus(reworded))).isTrue();
  }

  @Test
  void aServiceThatFailsByItselfStaysDown() {
    TaskId first = start(ComposeProject.RESTART_UNSET);

    crash.countDown();

    requireFinal(first);
  }

  @Test
  void aKilledServiceThatForbidsRestartsStaysDown() {
    TaskId first = start(ComposeProject.RESTART_GIVEN);

    swarm.faults().kill("db");

    requireFinal(first);
  }

  private void requireFinal(TaskId task) {
    assertThat(swarm.await(view -> !view.task(task).isDesiredAlive(), LIMIT)).isTrue();
    assertThat(swarm.view().tasks()).hasSize(1);
  }
}
