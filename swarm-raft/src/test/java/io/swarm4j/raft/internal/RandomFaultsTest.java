package io.swarm4j.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.os.internal.LocalFiles;
import io.swarm4j.raft.internal.GroupHistory.Count;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs groups of three and five managers on the real Ratis, over both transports and at the same
 * time. {@code -Draft.seconds=1800} makes a long run, and {@code -Draft.seed} sets the first seed.
 */
@Tag("slow")
class RandomFaultsTest {
  private static final int ROUNDS_PER_GROUP = 6;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private final long end =
      System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("raft.seconds", 45));
  private final AtomicLong seeds =
      new AtomicLong(Long.getLong("raft.seed", new Random().nextInt(1_000_000)));
  private final Set<RandomFaults> running = ConcurrentHashMap.newKeySet();
  private final Map<Count, Long> counts = new ConcurrentSkipListMap<>();
  private final List<AssertionError> violations = new CopyOnWriteArrayList<>();

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS) // Each wait has its own limit.
  @SuppressWarnings("try")
  void managersApplyTheSameEntriesAndKeepEveryConfirmedWrite() throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try (FileSteps _ = new FileSteps(step -> running.forEach(group -> group.fileStep(step)))) {
      List<Callable<Void>> kinds =
          List.of(
              () -> runGroups(3, false),
              () -> runGroups(5, false),
              () -> runGroups(3, true),
              () -> runGroups(5, true));
      for (Future<Void> kind : threads.invokeAll(kinds)) {
        kind.get();
      }
    } finally {
      threads.shutdown();
    }

    assertThat(violations).isEmpty();
    assertThat(counts).containsKey(Count.INSTALLED_SNAPSHOTS);
  }

  private Void runGroups(int size, boolean tcp) throws Exception {
    do {
      long seed = seeds.getAndIncrement();
      Path folder = directory.resolve((tcp ? "tcp" : "jvm") + size + "-" + seed);
      RandomFaults group = new RandomFaults(folder, size, tcp, seed);
      running.add(group);
      try {
        group.run(ROUNDS_PER_GROUP, this::timeIsUp);
        LocalFiles.deleteTree(folder);
      } catch (AssertionError violation) {
        violations.add(violation);
        violation.printStackTrace();
      }
      running.remove(group);
      group.history.counts().forEach((count, value) -> counts.merge(count, value, Long::sum));
      System.out.println("random faults so far: " + counts + ", violations: " + violations.size());
    } while (!timeIsUp()
        || (violations.isEmpty()
            && !counts.containsKey(Count.INSTALLED_SNAPSHOTS)
            && counts.get(Count.ROUNDS) < 30));
    return null;
  }

  private boolean timeIsUp() {
    return System.nanoTime() - end > 0;
  }
}
