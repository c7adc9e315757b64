package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.event.SwarmEvent;
import io.swarm4j.model.Reason;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class InjectedKillsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @Test
  void killsAreNoCrashLoopButUseUpTheAttempts() {
    int attempts = 14;
    try (Swarm swarm =
        Swarm.builder().faults(true).image("cache", task -> task.awaitStop()).start()) {
      RestartPolicy policy =
          RestartPolicy.DEFAULT
              .withCondition(RestartCondition.ON_FAILURE)
              .withDelay(Duration.ofMillis(1))
              .withMaxAttempts(attempts);
      swarm.services().create(ServiceSpec.of("cache", "cache").withRestart(policy));
      List<Reason> reasons = new CopyOnWriteArrayList<>();
      var _ =
          swarm.watch(event -> {
            if (event instanceof SwarmEvent.TaskChanged change && change.after() != null) {
              reasons.add(change.after().status().reason());
            }
          });

      for (int kill = 0; kill <= attempts; kill++) {
        assertThat(swarm.services().await("cache", LIMIT, Duration.ZERO).isConverged()).isTrue();
        swarm.faults().kill("cache").close();
      }

      assertThat(swarm.await(view -> view.tasks().stream().noneMatch(Task::isDesiredAlive), LIMIT))
          .isTrue();
      assertThat(swarm.tasks().get("cache.1").status().reason()).isEqualTo(new Reason.Exited(137));
      assertThat(reasons).isNotEmpty().noneMatch(Reason.CrashLoop.class::isInstance);
    }
  }
}
