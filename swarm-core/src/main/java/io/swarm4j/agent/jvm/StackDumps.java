package io.swarm4j.agent.jvm;

import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.time.internal.RealThread;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Takes the stack traces that the tasks of this JVM need, at a limited rate.
 *
 * <p>A dump pauses all threads of the JVM. This class therefore lets the JVM run for {@link
 * #INTERVAL} between two dumps, and serves all waiting callers with one dump. A caller waits for at
 * most one interval, however many tasks are ending, and never receives a trace that is older than
 * its request. This class is thread-safe.
 */
final class StackDumps {
  static final StackDumps SHARED = new StackDumps();

  private static final Duration INTERVAL = Duration.ofMillis(50);

  private static final int REPORTS_PER_SECOND = 32;

  private final Time time = new RealTime();
  private final Object dumping = new Object();
  private final AtomicLong count = new AtomicLong();
  private MonotonicTime notBefore = MonotonicTime.now(time);
  private MonotonicTime secondEnds = notBefore;
  private int reports;
  private @Nullable Batch open;

  /** The threads of the next dump. The caller that has opened the batch takes that dump. */
  private static final class Batch {
    private final Set<Long> ids = new LinkedHashSet<>();
    private final CompletableFuture<Map<Long, ThreadInfo>> result = new CompletableFuture<>();
  }

  /** Returns the state and the stack of each thread by its id, unless the thread has terminated. */
  Map<Long, ThreadInfo> of(List<Thread> threads) {
    if (threads.isEmpty()) {
      return Map.of();
    }
    Batch own = new Batch();
    Batch joined;
    synchronized (this) {
      joined = Objects.requireNonNullElse(open, own);
      open = joined;
      threads.forEach(thread -> joined.ids.add(thread.threadId()));
    }
    if (joined.equals(own)) {
      serve(own);
    }
    return joined.result.join();
  }

  /**
   * Takes one of the permits for dumps that only serve a report, or returns false if the caller
   * should try again later. On an overloaded machine, thousands of tasks can be late at once, and
   * most of them end before their turn comes.
   */
  synchronized boolean tryReport() {
    MonotonicTime now = MonotonicTime.now(time);
    if (now.isAfter(secondEnds)) {
      secondEnds = now.plus(Duration.ofSeconds(1));
      reports = 0;
    }
    return reports++ < REPORTS_PER_SECOND;
  }

  /** Returns the number of dumps so far. */
  long count() {
    return count.get();
  }

  private void serve(Batch batch) {
    synchronized (dumping) {
      try {
        try {
          RealThread.sleepUntil(time, notBefore);
        } finally {
          synchronized (this) {
            open = null;
          }
        }
        batch.result.complete(dump(batch.ids));
      } catch (RuntimeException | Error failure) {
        batch.result.completeExceptionally(failure);
      }
      notBefore = MonotonicTime.now(time).plus(INTERVAL);
    }
  }

  private Map<Long, ThreadInfo> dump(Set<Long> ids) {
    count.incrementAndGet();
    long[] all = ids.stream().mapToLong(Long::longValue).toArray();

    ThreadInfo[] dumps = ManagementFactory.getThreadMXBean().getThreadInfo(all, Integer.MAX_VALUE);

    return Arrays.stream(dumps)
        .filter(Objects::nonNull)
        .collect(Collectors.toMap(ThreadInfo::getThreadId, info -> info));
  }
}
