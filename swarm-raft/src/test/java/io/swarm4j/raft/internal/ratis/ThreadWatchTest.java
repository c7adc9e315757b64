package io.swarm4j.raft.internal.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.util.Daemon;
import org.junit.jupiter.api.Test;

class ThreadWatchTest {
  private final VirtualTime time = new VirtualTime(1);
  private final ThreadGroup threads = new ThreadGroup("member");
  private final AtomicLong awaited = new AtomicLong(-1);
  private final List<Throwable> failures = new ArrayList<>();
  private double cpuWeight = 1;
  private final ThreadWatch watch =
      new ThreadWatch(threads, awaited::get, () -> cpuWeight, time.newLoop("watch"), failures::add);

  @Test
  void memberThatIsIdleOrCatchesUpSlowlyIsNotStuck() {
    assertThat(time.runUntil(watch::isStuck, Duration.ofMinutes(10))).isFalse();
    while (awaited.incrementAndGet() < 100) {
      assertThat(time.runUntil(watch::isStuck, Duration.ofSeconds(8))).isFalse();
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void memberThatIsShortOfCpuTimeIsNotStuck() {
    cpuWeight = 0.02;
    awaited.set(7);

    assertThat(time.runUntil(watch::isStuck, Duration.ofMinutes(8))).isFalse();
  }

  @Test
  void memberThatAppliesNothingIsStuckAndLaterFails() {
    awaited.set(7);
    time.advance(Duration.ofSeconds(ThreadWatch.CHECKS_UNTIL_STUCK + 1));
    assertThat(watch.isStuck()).isTrue();
    assertThat(failures).isEmpty();

    time.advance(Duration.ofSeconds(ThreadWatch.CHECKS_UNTIL_FAILED));
    assertThat(failures).singleElement().asString().contains("has not applied entry 7");
  }

  @Test
  void threadOfRatisThatEndsWithAnErrorFailsTheMember() throws InterruptedException {
    CompletableFuture<Void> full = new CompletableFuture<>();
    Thread updater =
        Daemon.newBuilder()
            .setName("updater")
            .setThreadGroup(threads)
            .setRunnable(() -> {
              full.join();
              throw new OutOfMemoryError("test");
            })
            .build();
    updater.start();
    time.settle();
    full.complete(null);
    updater.join();
    time.advance(Duration.ofSeconds(5));

    assertThat(failures).singleElement().asString().contains("OutOfMemoryError");
  }
}
