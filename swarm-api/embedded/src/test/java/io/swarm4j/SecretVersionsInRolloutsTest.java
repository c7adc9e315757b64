package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.sim.SimulatedImage;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests new versions of a secret that reach tasks of an earlier release during a rolling update.
 */
class SecretVersionsInRolloutsTest extends Payroll {
  @BeforeEach
  void createSecretAndService() {
    sim.behave("typo", SimulatedImage.builder().prepareFailure(1).build());
    sim.swarm.secrets().create(SecretSpec.of("key", "old"));
    create(3, UpdatePolicy.DEFAULT);
  }

  /**
   * Gives the secret to all tasks, and then starts an update that removes it. The new tasks fail to
   * start, so the old tasks keep running with the secret.
   */
  private void useAndFailToReplace(ChangePolicy onChange) {
    services.update(
        "pay",
        spec ->
            container(
                spec,
                it ->
                    it.secrets(
                        List.of(new SecretReference("key", FileTarget.of("key"), onChange)))));
    sim.converged("pay");
    services.update("pay", spec -> container(spec, it -> it.secrets(List.of()).image("typo")));
    sim.pass(SimSwarm.LONG);
    assertThat(versions()).as("tasks that still have the secret").containsExactly(1, 1, 1);
  }

  /** Returns the version of the secret in each running task. */
  private List<Integer> versions() {
    return sim.running("pay").stream()
        .map(Task::status)
        .flatMap(status -> status.container().payloads().stream())
        .map(PayloadVersion::version)
        .toList();
  }

  @Test
  void tasksThatTakeNewVersionsWhileTheyRunGetThemThoughTheyAreToBeReplaced() {
    useAndFailToReplace(ChangePolicy.HOT);

    sim.swarm.secrets().addVersion(SecretSpec.of("key", "new"));
    sim.pass(SimSwarm.LONG);

    assertThat(versions()).containsExactly(2, 2, 2);
  }

  @Test
  void tasksRestartForANewSecretVersionOnlyAfterARollbackToTheirRelease() {
    useAndFailToReplace(ChangePolicy.RESTART);
    sim.swarm.secrets().addVersion(SecretSpec.of("key", "new"));
    sim.pass(SimSwarm.LONG);
    assertThat(versions()).as("the present release has no use for it").containsExactly(1, 1, 1);

    services.rollback("pay");
    sim.converged("pay");

    assertThat(versions()).containsExactly(2, 2, 2);
  }
}
