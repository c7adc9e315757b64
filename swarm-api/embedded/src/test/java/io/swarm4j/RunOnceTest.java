package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks the results of {@link Jobs#runOnce}, and that no run leaves a service or a task. */
@Timeout(120)
class RunOnceTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final AtomicInteger starts = new AtomicInteger();
  private final CountDownLatch hanging = new CountDownLatch(1);

  @AutoClose
  private final Swarm swarm =
      Swarm.builder()
          .image(
              "fails",
              task -> {
                starts.incrementAndGet();
                task.out().println("one");
                task.err().println("two");
                task.exit(3);
              })
          .image("prints", task -> IntStream.range(0, 2000).forEach(task.out()::println))
          .image(
              "hangs",
              task -> {
                hanging.countDown();
                task.awaitStop();
              })
          .start();

  @AfterEach
  void nothingIsLeft() {
    assertThat(swarm.view().services()).isEmpty();
    assertThat(swarm.view().tasks()).isEmpty();
  }

  private ExecResult run(String image, Duration limit) {
    return swarm.jobs().runOnce(ServiceSpec.of("console", image), limit);
  }

  @Test
  void aFailingTaskRunsOnceAndReturnsItsCodeAndBothStreams() {
    assertThat(run("fails", LIMIT)).isEqualTo(new ExecResult(3, "one\n", "two\n"));
    assertThat(starts).hasValue(1);
  }

  @Test
  void concurrentRunsOfOneSpecEachReturnTheirWholeOutput() {
    List<CompletableFuture<ExecResult>> runs =
        Stream.generate(() ->
                CompletableFuture.supplyAsync(
                    () -> run("prints", LIMIT), Thread::startVirtualThread))
            .limit(5)
            .toList();

    assertThat(runs)
        .allSatisfy(run -> assertThat(run.join().outputOrThrow().lines()).hasSize(2000));
  }

  @Test
  void aTaskThatExceedsTheTimeoutIsStopped() {
    assertThatThrownBy(() -> run("hangs", Duration.ofMillis(300)))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("has not ended within");
  }

  @Test
  void aTaskThatCannotStartNamesTheCause() {
    assertThatThrownBy(() -> run("absent", Duration.ofSeconds(2)))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("absent");
  }

  @Test
  void anInterruptedCallerStopsItsTask() throws InterruptedException {
    FutureTask<ExecResult> run = new FutureTask<>(() -> run("hangs", LIMIT));
    Thread caller = Thread.ofPlatform().start(run);
    hanging.await();

    caller.interrupt();

    assertThatThrownBy(run::get).hasCauseInstanceOf(UnavailableException.class);
  }

  @RepeatedTest(10)
  void anInterruptDuringTheCreationOfTheJobLeavesNoJob() {
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> run("hangs", LIMIT)).isInstanceOf(UnavailableException.class);
    assertThat(Thread.interrupted()).isTrue();
    // This write follows a creation that is still under way.
    swarm.networks().create(NetworkSpec.overlay("later"));
  }
}
