package io.swarm4j;

import static io.swarm4j.sim.SimulatedCallers.QUEUED_JOB;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.sim.RequestLedger;
import io.swarm4j.time.RealTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Closes a real embedded swarm at random moments of a backlog, and has the {@link RequestLedger}
 * judge what the worker's code has done. A simulated task can neither return a result nor give up.
 */
@Tag("slow")
@Timeout(180)
class RestartedQueueTest {
  private static final int CLOSES = 8;
  private static final int REQUESTS_PER_START = 100;

  @TempDir Path data;

  private final List<String> breaches = new CopyOnWriteArrayList<>();
  private final RequestLedger ledger =
      new RequestLedger(new RealTime(), (rule, text) -> breaches.add(rule + ": " + text));
  private final Semaphore attempts = new Semaphore(0);

  private String work(Call call) {
    String id = call.parameter("id");
    ledger.began(id);
    attempts.release();
    boolean givesUp = Integer.parseInt(id) % 3 == 0 && !call.isHeld();
    ledger.ended(id, !givesUp);
    return Integer.parseInt(id) % 10 == 0 ? "x".repeat(16_000) : "";
  }

  private Swarm open() {
    Workers workers = Workers.builder().job(QUEUED_JOB, List.of("id"), this::work).build();
    return Swarm.builder().network(false).dataDirectory(data).declare(workers).start();
  }

  @Test
  void finishedWorkRunsOnceAndWorkThatWasGivenUpIsRepeated() throws InterruptedException {
    ledger.allow(16);
    Random random = new Random(1);
    for (int start = 0; start < CLOSES; start++) {
      try (Swarm swarm = open()) {
        attempts.drainPermits();
        CompletableFuture.allOf(
                IntStream.range(start * REQUESTS_PER_START, (start + 1) * REQUESTS_PER_START)
                    .mapToObj(id -> ledger.enqueue(swarm.jobs(), "" + id, Map.of(), null, null))
                    .map(stage -> stage.toCompletableFuture())
                    .toArray(CompletableFuture[]::new))
            .join();
        attempts.acquire(random.nextInt(REQUESTS_PER_START));
      }
    }
    try (Swarm swarm = open()) {
      boolean drained = swarm.await(view -> swarm.jobs().queues().isEmpty(), Duration.ofMinutes(1));
      ledger.atRest(swarm.view());

      assertThat(breaches).isEmpty();
      assertThat(drained).isTrue();
    }
  }
}
