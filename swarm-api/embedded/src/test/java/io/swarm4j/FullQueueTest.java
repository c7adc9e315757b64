package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ConflictException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FullQueueTest {
  @TempDir Path data;

  private final BlockingQueue<String> ran = new LinkedBlockingQueue<>();

  private Swarm open() {
    Workers workers =
        Workers.builder().job("mail", List.of(), call -> "" + ran.add(call.key())).build();
    return Swarm.builder().network(false).dataDirectory(data).declare(workers).start();
  }

  @Test
  void aFullQueueSurvivesARestartAndRefusesOnlyNewRequests() throws InterruptedException {
    String keyed;
    try (Swarm swarm = open()) {
      Instant tomorrow = swarm.time().now().plus(Duration.ofDays(1));
      keyed = swarm.jobs().enqueue("mail", Map.of(), tomorrow, "k").orElseThrow();
      for (int batch = 0; batch < 100; batch++) {
        int size = batch == 0 ? 999 : 1_000;
        swarm.transact(
            "batch " + batch,
            tx ->
                IntStream.range(0, size)
                    .forEach(i -> tx.enqueue("mail", Map.of(), tomorrow, null)));
      }
    }
    try (Swarm swarm = open()) {
      Jobs jobs = swarm.jobs();
      assertThatThrownBy(() -> jobs.enqueue("mail", Map.of()))
          .isInstanceOf(ConflictException.class)
          .hasMessageContaining("full with 100000");
      assertThat(jobs.enqueue("mail", Map.of(), null, "k")).isEmpty();

      jobs.rescheduleRequest("mail", "k", swarm.time().now());
      assertThat(ran.take()).isEqualTo(keyed);
      swarm.services().remove("mail");
      assertThat(jobs.queues()).isEmpty();
    }
  }
}
