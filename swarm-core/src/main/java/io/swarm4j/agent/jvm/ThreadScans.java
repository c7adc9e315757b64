package io.swarm4j.agent.jvm;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Lists the thread groups of a runtime's tasks.
 *
 * <p>The JDK lists a group by scanning all threads of the JVM. This class therefore serves all
 * waiting callers with one scan. A caller never receives a scan that has begun before its request.
 * A scan omits a thread that ends meanwhile, and a thread that starts meanwhile. This class is
 * thread-safe.
 */
final class ThreadScans {
  private final Executor work;
  private final Object scanning = new Object();
  private final AtomicLong count = new AtomicLong();
  private @Nullable Batch open;
  private int capacity = 256;

  /** The groups of one scan, with the threads that the scan has found in each. */
  private static final class Batch {
    private final Map<ThreadGroup, List<Thread>> found = new HashMap<>();
    private final CompletableFuture<Batch> scanned = new CompletableFuture<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    List<Thread> of(ThreadGroup group) {
      return Objects.requireNonNull(found.get(group));
    }
  }

  /** Creates an instance whose scans for {@link #later} run on the given executor. */
  ThreadScans(Executor work) {
    this.work = work;
  }

  /** Returns the live threads of a group and of its subgroups. This method blocks. */
  List<Thread> now(ThreadGroup group) {
    Batch batch = enter(group);
    serve(batch);
    return batch.scanned.join().of(group);
  }

  /** Lists a group in the background, so that one thread can ask for many groups in a row. */
  CompletionStage<List<Thread>> later(ThreadGroup group) {
    Batch batch = enter(group);
    if (!batch.scheduled.getAndSet(true)) {
      try {
        work.execute(() -> serve(batch));
      } catch (RejectedExecutionException closed) {
        serve(batch);
      }
    }
    return batch.scanned.thenApply(done -> done.of(group));
  }

  /** Returns the number of scans so far. */
  long count() {
    return count.get();
  }

  private synchronized Batch enter(ThreadGroup group) {
    if (open == null) {
      open = new Batch();
    }
    open.found.computeIfAbsent(group, _ -> new ArrayList<>());
    return open;
  }

  /** Scans for a batch, unless another thread has already taken that batch. */
  private void serve(Batch batch) {
    try {
      synchronized (scanning) {
        synchronized (this) {
          if (!batch.equals(open)) {
            return;
          }
          open = null;
        }
        scan(batch.found);
      }
      batch.scanned.complete(batch);
    } catch (RuntimeException | Error failure) {
      batch.scanned.completeExceptionally(failure);
    }
  }

  private void scan(Map<ThreadGroup, List<Thread>> found) {
    count.incrementAndGet();
    // A single group needs no sorting of the JVM's other threads.
    ThreadGroup top = found.keySet().iterator().next();
    while (found.size() > 1 && top.getParent() != null) {
      top = top.getParent();
    }
    Thread[] all = new Thread[found.size() > 1 ? capacity : 32];
    int size = top.enumerate(all);
    while (size == all.length) {
      all = new Thread[2 * size];
      capacity = Math.max(capacity, all.length);
      size = top.enumerate(all);
    }
    for (Thread thread : Arrays.asList(all).subList(0, size)) {
      for (ThreadGroup group = thread.getThreadGroup(); group != null; group = group.getParent()) {
        List<Thread> members = found.get(group);
        if (members != null) {
          members.add(thread);
        }
      }
    }
  }
}
