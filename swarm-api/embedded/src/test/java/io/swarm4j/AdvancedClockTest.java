package io.swarm4j;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Node;
import io.swarm4j.time.AdjustableTime;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests schedules in a real swarm whose clock the test moves. */
@Timeout(120)
class AdvancedClockTest {
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final AdjustableTime time =
      new AdjustableTime()
          .setSkew(Duration.between(Instant.now(), Instant.parse("2030-06-01T12:00:00Z")));

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aNightlyScheduleRunsAtItsDueTimeWhileLeasesAndNodesStayAsTheyAre(int managers)
      throws InterruptedException {
    BlockingQueue<Instant> dues = new LinkedBlockingQueue<>();
    BlockingQueue<Lease> leases = new LinkedBlockingQueue<>();
    Workers workers =
        Workers.builder()
            .scheduled("report", "0 30 2 * * *", BERLIN, call -> dues.add(call.due().orElseThrow()))
            .singleton(
                "billing",
                lease -> {
                  leases.add(lease);
                  lease.awaitEnd();
                })
            .build();
    try (Swarm swarm =
        Swarm.builder().managers(managers).workers(1).time(time).declare(workers).start()) {
      swarm.services().awaitConverged("report", LIMIT);
      Lease lease = leases.take();

      Instant first = time.advanceTo(LocalTime.of(2, 30), BERLIN);
      // This limit is below the interval at which the scheduler detects a jump by itself.
      assertThat(dues.poll(25, SECONDS)).isEqualTo(first).isEqualTo("2030-06-02T00:30:00Z");
      time.advance(Duration.ofDays(2));

      assertThat(dues.take()).isEqualTo("2030-06-03T00:30:00Z");
      assertThat(dues.take()).isEqualTo("2030-06-04T00:30:00Z");
      assertThat(lease.isHeld()).isTrue();
      assertThat(leases).isEmpty();
      assertThat(swarm.nodes().list())
          .allMatch(node -> node.status().state() == Node.NodeState.READY)
          .allMatch(node -> node.status().since().isBefore(first));
    }
  }

  @Test
  void theClockDoesNotAdvanceIntoThePast() {
    assertThatThrownBy(() -> time.advance(Duration.ofSeconds(-1)))
        .hasMessageContaining("pass a positive duration");
    assertThatThrownBy(() -> time.advanceTo(Instant.EPOCH))
        .hasMessageContaining("pass a later time");
  }
}
