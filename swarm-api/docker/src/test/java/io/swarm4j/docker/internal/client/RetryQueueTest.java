package io.swarm4j.docker.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.exception.InternalServerErrorException;
import com.github.dockerjava.api.exception.NotFoundException;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RetryQueueTest {
  private static final int MAX_COUNT = 3;

  private final VirtualTime time = new VirtualTime(1);
  private final Loop loop = time.newLoop("runtime");
  private final ArrayDeque<Runnable> threads = new ArrayDeque<>();
  private final List<Instant> attempts = new ArrayList<>();
  private boolean inReach = true;
  private RuntimeException refusal = new InternalServerErrorException("wedged");
  private boolean wanted = true;
  private final RetryQueue calls =
      new RetryQueue(
          MAX_COUNT, Duration.ofSeconds(10), threads::add, loop, time.newChance(), () -> inReach);

  private CompletableFuture<String> signal(String container) {
    CompletableFuture<String> answer =
        calls
            .getRetryingServerErrors(
                "SIGTERM to " + container,
                () -> {
                  attempts.add(time.now());
                  if (refusal != null) {
                    throw refusal;
                  }
                  return container;
                },
                () -> wanted)
            .toCompletableFuture();
    time.settle();
    return answer;
  }

  /** Runs all queued work, including any work that it queues in turn. */
  private void work() {
    for (Runnable next = threads.poll(); next != null; next = threads.poll()) {
      next.run();
      time.settle();
    }
  }

  private void pass(Duration span) {
    for (Instant end = time.now().plus(span); time.now().isBefore(end); work()) {
      time.advance(Duration.ofMillis(10));
    }
  }

  @Test
  void anEngineThatHangsHoldsNoMoreThreadsHoweverManyContainersItHas() {
    refusal = null;
    List<CompletableFuture<String>> all = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      all.add(signal("web." + i));
    }
    time.advance(Duration.ofHours(1));
    assertThat(threads).hasSize(MAX_COUNT);

    threads.remove().run();
    time.settle();
    assertThat(threads).hasSize(MAX_COUNT);
    work();

    assertThat(all).allMatch(CompletableFuture::isDone);
  }

  @Test
  void aCallThatWaitsForItsNextAttemptHoldsNoThread() {
    for (int i = 0; i < MAX_COUNT; i++) {
      signal("web." + i);
    }
    work();
    refusal = null;

    CompletableFuture<String> other = signal("api.1");
    assertThat(threads).hasSize(1);
    work();

    assertThat(other).isCompletedWithValue("api.1");
  }

  @Test
  void failedEngineCallIsRetriedWithBackoffAndReportedUntilItSucceeds() {
    Instant start = time.now();
    CompletableFuture<String> answer = signal("web.1");
    pass(Duration.ofSeconds(9));
    assertThat(calls.trouble()).isEmpty();
    signal("web.2");
    pass(Duration.ofMinutes(5));

    assertThat(calls.trouble())
        .isEqualTo(
            "the node has been waiting for the container engine to complete SIGTERM to web.1 (and 1 more) since "
                + start
                + ": wedged");
    assertThat(attempts.size()).isBetween(40, 90);
    refusal = null;
    pass(Duration.ofSeconds(15));

    assertThat(answer).isCompleted();
    assertThat(calls.trouble()).isEmpty();
  }

  @Test
  void noCallIsAttemptedWhileTheEngineIsUnreachable() {
    refusal = null;
    inReach = false;
    CompletableFuture<String> answer = signal("web.1");
    pass(Duration.ofMinutes(1));
    assertThat(attempts).isEmpty();
    assertThat(calls.trouble()).contains("web.1", "no answer yet");

    inReach = true;
    calls.tryNow();
    time.settle();
    work();

    assertThat(answer).isCompleted();
  }

  @Test
  void callFailsWithoutRetryIfTheContainerIsUnknownOrTheCallIsUnwanted() {
    refusal = new NotFoundException("no such container");
    CompletableFuture<String> unknown = signal("web.1");
    work();
    assertThat(unknown).isCompletedExceptionally();

    refusal = new InternalServerErrorException("wedged");
    CompletableFuture<String> unwanted = signal("web.2");
    wanted = false;
    work();

    assertThat(unwanted).isCompletedExceptionally();
    assertThat(attempts).hasSize(2);
    assertThat(calls.trouble()).isEmpty();
  }
}
