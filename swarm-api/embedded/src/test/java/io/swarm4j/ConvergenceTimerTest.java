package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ServiceSpec;
import io.swarm4j.testing.ForwardingTime;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ConvergenceTimerTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @Test
  void waitEndsIfATaskBecomesSteadyBetweenTwoReadingsOfTheClock() {
    LateTime time = new LateTime();
    try (Swarm swarm =
        Swarm.builder().time(time).network(false).image("idle", task -> task.awaitStop()).start()) {
      swarm.services().create(ServiceSpec.of("web", "idle"));
      swarm.services().awaitConverged("web", LIMIT);
      time.earlier = swarm.services().tasks("web").get(0).meta().updatedAt();

      for (int readings = 1; readings <= 3; readings++) {
        time.earlyReadings.set(readings);

        assertThat(swarm.services().awaitAsync("web", Duration.ofHours(1)))
            .succeedsWithin(LIMIT)
            .isInstanceOf(Convergence.Converged.class);
      }
    }
  }

  /** Real time whose next few readings return an earlier instant. */
  private static final class LateTime extends ForwardingTime {
    private final AtomicInteger earlyReadings = new AtomicInteger();
    private volatile Instant earlier;

    @Override
    public Instant now() {
      return earlyReadings.getAndDecrement() > 0 ? earlier : super.now();
    }
  }
}
