package io.swarm4j.time;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.PriorityQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link Loop} that runs on a dedicated daemon thread.
 *
 * <p>Timers use the monotonic clock, so adjustments of the wall clock do not affect them.
 */
final class RealLoop implements Loop {
  private static final Logger LOG = LoggerFactory.getLogger(RealLoop.class);
  private static final long JOIN_MILLIS = 5_000;
  private static final long FULL_HEAP_PAUSE_NANOS = 10_000_000;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final ArrayDeque<Runnable> queue = new ArrayDeque<>();
  private final PriorityQueue<Alarm> alarms = new PriorityQueue<>();
  private final Thread thread;
  private long sequence;
  private int cancelledSinceSweep;
  private boolean closed;

  private RealLoop(ThreadFactory threads) {
    this.thread = threads.newThread(this::run);
  }

  static RealLoop start(ThreadFactory threads) {
    RealLoop loop = new RealLoop(threads);
    loop.thread.start();
    return loop;
  }

  @Override
  public void execute(Runnable task) {
    lock.lock();
    try {
      if (!closed) {
        queue.add(task);
        if (queue.size() == 1) {
          changed.signal();
        }
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    long nanos = delay.isNegative() ? 0 : saturatedNanos(delay);
    lock.lock();
    try {
      Alarm alarm = new Alarm(System.nanoTime() + nanos, sequence++, task);
      if (!closed) {
        alarms.add(alarm);
        if (alarms.peek() == alarm) {
          changed.signal();
        }
      }
      return () -> cancel(alarm);
    } finally {
      lock.unlock();
    }
  }

  private static long saturatedNanos(Duration delay) {
    // Caps the delay, so that deadlines stay comparable after the delay is added to nanoTime().
    long longest = Long.MAX_VALUE / 4;
    return delay.compareTo(Duration.ofNanos(longest)) >= 0 ? longest : delay.toNanos();
  }

  private void cancel(Alarm alarm) {
    lock.lock();
    try {
      alarm.cancelled = true;
      if (!alarms.isEmpty() && alarms.size() > 64 && ++cancelledSinceSweep > alarms.size() / 2) {
        alarms.removeIf(waiting -> waiting.cancelled);
        cancelledSinceSweep = 0;
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public Instant now() {
    return Instant.now();
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public boolean isCurrent() {
    return Thread.currentThread() == thread;
  }

  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      queue.clear();
      alarms.clear();
      changed.signal();
    } finally {
      lock.unlock();
    }
    if (!isCurrent()) {
      boolean interrupted = false;
      try {
        thread.join(JOIN_MILLIS);
      } catch (InterruptedException stop) {
        interrupted = true;
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void run() {
    // The first use of a class allocates memory, so that use must not be in the catch clause below.
    LockSupport.parkNanos(OutOfMemoryError.class, 0);
    while (true) {
      try {
        for (Runnable task = next(); task != null; task = next()) {
          runAndLog(task);
        }
        return;
      } catch (OutOfMemoryError full) {
        // Waiting and logging also allocate memory. The loop must outlive a heap that is briefly
        // full.
        LockSupport.parkNanos(FULL_HEAP_PAUSE_NANOS);
      }
    }
  }

  private void runAndLog(Runnable task) {
    try {
      task.run();
    } catch (Throwable fault) {
      LOG.error("a task on loop {} failed", thread.getName(), fault);
    }
  }

  private @Nullable Runnable next() {
    lock.lock();
    try {
      while (!closed) {
        Alarm first = alarms.peek();
        long wait = first == null ? Long.MAX_VALUE : first.due - System.nanoTime();
        if (first != null && (first.cancelled || wait <= 0)) {
          alarms.remove();
          if (!first.cancelled) {
            return first.task;
          }
          continue;
        }
        Runnable task = queue.poll();
        if (task != null) {
          return task;
        }
        await(first == null ? Long.MAX_VALUE : wait);
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  @SuppressWarnings("WaitNotInLoop") // The caller loops.
  private void await(long nanos) {
    try {
      if (nanos == Long.MAX_VALUE) {
        changed.await();
      } else {
        changed.awaitNanos(nanos);
      }
    } catch (InterruptedException ignoredByDesign) {
      LOG.debug("loop {} was interrupted; it ends by close() only", thread.getName());
    }
  }

  private static final class Alarm implements Comparable<Alarm> {
    private final long due;
    private final long sequence;
    private final Runnable task;
    private boolean cancelled;

    Alarm(long due, long sequence, Runnable task) {
      this.due = due;
      this.sequence = sequence;
      this.task = task;
    }

    @Override
    public int compareTo(Alarm other) {
      int byTime = Long.compare(due - other.due, 0);
      return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
    }
  }
}
