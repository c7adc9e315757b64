package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.internal.host.Host;
import io.swarm4j.model.JobRun;
import io.swarm4j.time.AdjustableTime;
import io.swarm4j.time.internal.RealThread;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what happens to the threads of a run when the run ends or its swarm closes. */
@Timeout(120)
class EndOfRunTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final CountDownLatch release = new CountDownLatch(1);
  private final CompletableFuture<String> plain = new CompletableFuture<>();
  private final CompletableFuture<String> spawned = new CompletableFuture<>();

  private void work(CompletableFuture<String> outcome) {
    try {
      release.await();
      outcome.complete("finished");
    } catch (InterruptedException stop) {
      outcome.complete("interrupted");
    }
  }

  @ParameterizedTest
  @CsvSource({"COMPLETED, finished", "FAILED, finished", "CANCELLED, interrupted"})
  void onlyARunThatIsStoppedEndsThreadsThatItDidNotSpawn(JobRun.State end, String expected)
      throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    Workers.Function code =
        call -> {
          new Thread(() -> work(plain)).start();
          call.task().spawn(() -> work(spawned));
          begun.countDown();
          if (end == JobRun.State.FAILED) {
            throw new IllegalStateException("the database is down");
          } else if (end == JobRun.State.CANCELLED) {
            call.awaitEnd();
          }
          return "";
        };
    try (Swarm swarm = start(Workers.builder().job("export", List.of(), code))) {
      int run = swarm.jobs().run("export", Map.of()).iteration();
      begun.await();
      if (end == JobRun.State.CANCELLED) {
        swarm.jobs().cancel("export", run);
      }
      assertThat(swarm.jobs().await("export", run, LIMIT).state()).isEqualTo(end);
    }
    release.countDown();

    assertThat(spawned.get()).isEqualTo("interrupted");
    assertThat(plain.get()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"1, 15", "10, 15", "60, 90"})
  void theLimitOfClosingLeavesRoomForTheGraceOfAWorker(int grace, int limit) {
    try (Swarm swarm =
        start(
            Workers.builder()
                .singleton("billing", Lease::awaitEnd)
                .customize("billing", spec -> spec.withStopGrace(Duration.ofSeconds(grace))))) {
      assertThat(Host.closeLimit(swarm::view)).hasSeconds(limit);
    }
  }

  @Test
  void anAdjustableTimeTellsItsThreadsFromOthersWithTheSameName() throws Exception {
    AdjustableTime time = new AdjustableTime();
    CompletableFuture<List<Boolean>> own = new CompletableFuture<>();

    time.newThreads("shop")
        .newThread(() ->
            own.complete(
                List.of(
                    RealThread.isCurrentOf(time, "shop"),
                    RealThread.isCurrentOf(new AdjustableTime(), "shop"))))
        .start();

    assertThat(own.get()).containsExactly(true, false);
  }

  private static Swarm start(Workers.Builder workers) {
    return Swarm.builder().network(false).declare(workers.build()).start();
  }
}
