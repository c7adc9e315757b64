package io.swarm4j.engine.internal.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.internal.host.SwarmInternals;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import java.time.Duration;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the judgements on a page without output quote no text that a task has produced. */
@Timeout(60)
class WithoutOutputTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private static String summary(Swarm swarm, boolean output) {
    return StatusJson.summary(
            SwarmInternals.judgementsOf(swarm), swarm.services().get("web"), output)
        .toString();
  }

  @ParameterizedTest
  @EnumSource(names = {"PAUSE", "ROLLBACK"})
  void aFailedUpdateIsExplainedWithoutTheErrorOfItsTask(UpdatePolicy.FailureAction action) {
    try (Swarm swarm =
        Swarm.builder()
            .network(false)
            .image("app", task -> task.awaitStop())
            .image(
                "fails",
                task -> {
                  throw new IllegalStateException("confidential");
                })
            .start()) {
      UpdatePolicy policy = UpdatePolicy.DEFAULT.withFailureAction(action);
      swarm
          .services()
          .create(
              ServiceSpec.of("web", "app")
                  .withUpdate(policy)
                  .withRollback(UpdatePolicy.DEFAULT.withMonitor(Duration.ofMillis(100))));
      swarm.services().awaitConverged("web", LIMIT);

      swarm.services().update("web", spec -> spec.withImage("fails"));

      assertThat(swarm.services().await("web", LIMIT).isConverged()).isFalse();
      assertThat(summary(swarm, true)).contains("confidential");
      assertThat(summary(swarm, false)).contains("fail").doesNotContain("confidential");
    }
  }
}
