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

/** New versions of a secret while tasks of an earlier release run that the current one replaces. */
class SecretVersionsInRolloutsTest extends Payroll {
  @BeforeEach
  void createSecretAndService() {
    sim.behave("typo", SimulatedImage.builder().prepareFailure(1).build());
    sim.swarm.secrets().create(SecretSpec.of("key", "old"));
    create(3, UpdatePolicy.DEFAULT);
  }

  /** Leaves all tasks with the secret, since the next release, which has none, does not start. */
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

  /** Versions of the secret that running tasks have. */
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
  void tasksThatRestartForNewVersionsDoSoOnceTheirReleaseIsInForceAgain() {
    useAndFailToReplace(ChangePolicy.RESTART);
    sim.swarm.secrets().addVersion(SecretSpec.of("key", "new"));
    sim.pass(SimSwarm.LONG);
    assertThat(versions()).as("the present release has no use for it").containsExactly(1, 1, 1);

    services.rollback("pay");
    sim.converged("pay");

    assertThat(versions()).containsExactly(2, 2, 2);
  }
}
