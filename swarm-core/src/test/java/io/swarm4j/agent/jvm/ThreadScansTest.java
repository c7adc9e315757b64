package io.swarm4j.agent.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ThreadScansTest {
  private final Queue<Runnable> background = new ArrayDeque<>();
  private final ThreadScans scans = new ThreadScans(background::add);
  private final Semaphore end = new Semaphore(0);

  @AfterEach
  void endThreads() {
    end.release(1000);
  }

  private Thread startIn(ThreadGroup group) {
    return Thread.ofPlatform().group(group).daemon().start(end::acquireUninterruptibly);
  }

  @Test
  void waitingCallersShareOneScanThatIncludesSubgroups() {
    ThreadGroup first = new ThreadGroup("first");
    ThreadGroup second = new ThreadGroup("second");
    CompletableFuture<List<Thread>> ofFirst = scans.later(first).toCompletableFuture();
    CompletableFuture<List<Thread>> ofEmpty =
        scans.later(new ThreadGroup("empty")).toCompletableFuture();
    Thread nested = startIn(new ThreadGroup(first, "nested"));
    List<Thread> many = Stream.generate(() -> startIn(second)).limit(300).toList();

    assertThat(scans.now(second)).containsExactlyInAnyOrderElementsOf(many);

    assertThat(ofFirst).isCompletedWithValue(List.of(nested));
    assertThat(ofEmpty).isCompletedWithValue(List.of());
    assertThat(background).hasSize(1).allSatisfy(Runnable::run);
    assertThat(scans.count()).isOne();
  }

  @Test
  void aCallerNeverReceivesAnEarlierScan() {
    ThreadGroup group = new ThreadGroup("group");
    assertThat(scans.now(group)).isEmpty();

    Thread started = startIn(group);

    assertThat(scans.now(group)).containsExactly(started);
  }

  @Test
  void aClosedExecutorLeavesTheScanToTheCaller() {
    ThreadScans closed =
        new ThreadScans(_ -> {
          throw new RejectedExecutionException();
        });

    assertThat(closed.later(new ThreadGroup("empty"))).isCompletedWithValue(List.of());
  }
}
