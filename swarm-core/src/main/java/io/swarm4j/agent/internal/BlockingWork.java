package io.swarm4j.agent.internal;

import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.time.internal.ThreadStarts;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An executor for blocking work, which a runtime uses to keep calls to engines, files and processes
 * off its loop.
 *
 * <p>The executor owns a set of worker threads. It starts a new thread whenever no idle thread is
 * available, and a thread exits after ten idle seconds. Work therefore never waits behind other
 * work, but the number of threads is unbounded. This class is thread-safe.
 */
public final class BlockingWork implements Executor, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BlockingWork.class);
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long JOIN_MILLIS = 2_000;

  private final String name;
  private final ThreadFactory threads;
  private final Loop loop;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition arrived = lock.newCondition();
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private final Set<Thread> workers = new LinkedHashSet<>();
  private final Set<Thread> idle = new LinkedHashSet<>();

  /** The number of workers that the JVM could not start. A timer retries while it is positive. */
  private int missingWorkers;

  private boolean finishing;
  private boolean closed;

  /**
   * Creates an executor, which starts no thread until work is submitted.
   *
   * @param name the name of the worker threads
   * @param loop the loop that runs the timers for time limits and retries
   */
  public BlockingWork(Time time, String name, Loop loop) {
    this(time.newThreads(name), name, loop);
  }

  /**
   * Creates an executor that takes its threads from a factory, such as {@link
   * Time#newVirtualThreads}.
   *
   * @param name the name of the work in warnings
   * @since 0.13.0
   */
  public BlockingWork(ThreadFactory threads, String name, Loop loop) {
    this.name = name;
    this.threads = threads;
    this.loop = loop;
  }

  /**
   * Runs {@code work} on an idle or new worker thread. If the JVM cannot start a thread, the work
   * waits until it can.
   *
   * @throws RejectedExecutionException if {@link #close} or {@link #finish} has been called
   */
  @Override
  public void execute(Runnable work) {
    lock.lock();
    try {
      if (closed || finishing) {
        throw new RejectedExecutionException("the executor for blocking work is closed");
      }
      waiting.add(work);
      if (idle.size() >= waiting.size()) {
        arrived.signal();
      } else if (missingWorkers > 0) {
        missingWorkers++;
      } else if (!startWorker()) {
        missingWorkers = 1;
        LOG.warn("the JVM cannot start a thread for {}; the work waits until it can", name);
        loop.schedule(ThreadStarts.RETRY, this::startMissingWorkers);
      }
    } finally {
      lock.unlock();
    }
  }

  private boolean startWorker() {
    Thread worker = threads.newThread(this::serve);
    return ThreadStarts.tryStart(worker) && workers.add(worker);
  }

  private void startMissingWorkers() {
    lock.lock();
    try {
      missingWorkers = Math.min(missingWorkers, waiting.size());
      while (missingWorkers > 0 && startWorker()) {
        missingWorkers--;
      }
      if (missingWorkers > 0) {
        loop.schedule(ThreadStarts.RETRY, this::startMissingWorkers);
      }
    } finally {
      lock.unlock();
    }
  }

  private void serve() {
    for (Runnable work = next(); work != null; work = next()) {
      try {
        work.run();
      } catch (Throwable fault) {
        if (isClosed()) {
          LOG.debug("a background operation failed after its executor was closed", fault);
        } else {
          LOG.error("a background operation failed with an unexpected exception", fault);
        }
      }
      // Clear the interrupt flag so that it does not affect the next piece of work.
      Thread.interrupted();
    }
  }

  private boolean isClosed() {
    lock.lock();
    try {
      return closed;
    } finally {
      lock.unlock();
    }
  }

  private @Nullable Runnable next() {
    lock.lock();
    try {
      long left = IDLE_NANOS;
      while (waiting.isEmpty() && !closed && !finishing && left > 0) {
        idle.add(Thread.currentThread());
        try {
          left = arrived.awaitNanos(left);
        } catch (InterruptedException stray) {
          LOG.debug("an idle worker thread was interrupted");
        } finally {
          idle.remove(Thread.currentThread());
        }
      }
      Runnable work = closed ? null : waiting.poll();
      if (work == null) {
        workers.remove(Thread.currentThread());
      }
      return work;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Runs {@code work} on a worker thread and returns its result. The future fails if this executor
   * is closed.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // The task reports to the result.
  public <T> CompletableFuture<T> call(Callable<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    submit(work, result);
    return result;
  }

  /**
   * Runs {@code work} on a worker thread and returns a future for its result. If the caller
   * completes or cancels the future before the work has finished, the worker thread is interrupted.
   * The future fails if this executor is closed.
   */
  public <T> CompletableFuture<T> callUntilDone(Callable<T> work) {
    CompletableFuture<T> own = new CompletableFuture<>();
    FutureTask<?> running = submit(work, own);
    CompletableFuture<T> result = own.copy();
    Callbacks.whenComplete(
        result,
        (_, _) -> {
          if (!own.isDone()) {
            running.cancel(true);
          }
        });
    return result;
  }

  /**
   * Runs {@code work} on a worker thread and returns its result. If the work takes longer than
   * {@code limit}, its thread is interrupted and the future completes with the value from {@code
   * late}.
   */
  public <T> CompletableFuture<T> callWithin(Duration limit, Callable<T> work, Supplier<T> late) {
    CompletableFuture<T> result = new CompletableFuture<>();
    FutureTask<?> running = submit(work, result);
    Timer timer =
        loop.schedule(
            limit,
            () -> {
              result.complete(late.get());
              running.cancel(true);
            });
    Callbacks.whenComplete(result, (_, _) -> timer.cancel());
    return result;
  }

  private <T> FutureTask<?> submit(Callable<T> work, CompletableFuture<T> result) {
    FutureTask<?> task =
        new FutureTask<>(() -> {
          try {
            result.complete(work.call());
          } catch (Throwable failure) {
            result.completeExceptionally(failure);
          }
          return null;
        });
    try {
      execute(task);
    } catch (RejectedExecutionException refused) {
      result.completeExceptionally(refused);
    }
    return task;
  }

  /**
   * Stops accepting new work, and lets the accepted work run to completion. This method waits
   * briefly for idle threads to exit, but does not wait for running work.
   *
   * @since 0.2.0
   */
  public void finish() {
    List<Thread> over;
    lock.lock();
    try {
      finishing = true;
      arrived.signalAll();
      over = waiting.isEmpty() ? List.copyOf(idle) : List.of();
    } finally {
      lock.unlock();
    }
    join(over);
  }

  /**
   * Discards queued work, interrupts running work, and waits up to two seconds for the threads to
   * exit. This method is idempotent.
   */
  @Override
  public void close() {
    List<Thread> all;
    lock.lock();
    try {
      closed = true;
      waiting.clear();
      arrived.signalAll();
      all = List.copyOf(workers);
    } finally {
      lock.unlock();
    }
    all.forEach(Thread::interrupt);
    join(all);
  }

  private void join(List<Thread> workers) {
    MonotonicTime end = MonotonicTime.now(loop).plus(Duration.ofMillis(JOIN_MILLIS));
    try {
      for (Thread worker : workers) {
        if (worker != Thread.currentThread()) {
          long left = MonotonicTime.now(loop).until(end).toMillis();
          worker.join(Math.max(1, Math.min(left, JOIN_MILLIS)));
        }
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
