package io.swarm4j.internal;

import io.swarm4j.agent.BlockingWork;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs code of users on threads that may block, never on an event loop: listeners, or what follows
 * on the futures that users get.
 *
 * <p>One thread serves many results; where it is held up while others wait, another joins it.
 */
public final class CallbackExecutor implements Executor, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CallbackExecutor.class);
  private static final Duration TIMEOUT = Duration.ofMillis(5);

  /** Threads that give out what is left when the swarm is closed. */
  private static final int LAST_THREADS = 16;

  private final Loop loop;
  private final @Nullable BlockingWork threads;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private long taken;
  private int serving;
  private boolean watched;
  private boolean closed;

  /**
   * Without any thread yet; under virtual time there are none, and one thread owns all.
   *
   * @param name name of the threads
   */
  public CallbackExecutor(Time time, String name, Loop loop) {
    this(time instanceof VirtualTime ? null : new BlockingWork(time, name, loop), loop);
  }

  /** On the given threads; null under virtual time. */
  public CallbackExecutor(@Nullable BlockingWork threads, Loop loop) {
    this.loop = loop;
    this.threads = threads;
  }

  /** Runs a call, unless this is closed. */
  @Override
  public void execute(Runnable call) {
    if (threads == null) {
      loop.execute(call);
    } else {
      accept(threads, call);
    }
  }

  /** The same result for users. */
  public <T> CompletionStage<T> of(CompletionStage<T> origin) {
    if (threads == null || origin.toCompletableFuture().isDone()) {
      return origin;
    }
    Result<T> result = new Result<>(origin.toCompletableFuture());
    origin.whenComplete(
        (value, failure) -> {
          if (result.onlyAwaited || !accept(threads, () -> result.end(value, failure))) {
            result.end(value, failure);
          }
        });
    return result;
  }

  private synchronized boolean accept(BlockingWork work, Runnable end) {
    if (closed) {
      return false;
    }
    waiting.add(end);
    if (serving == 0) {
      begin(work);
    } else if (!watched) {
      watched = true;
      watch(work, taken);
    }
    return true;
  }

  private void begin(BlockingWork work) {
    serving++;
    work.execute(this::serve);
  }

  private void serve() {
    for (Runnable end = next(); end != null; end = next()) {
      try {
        end.run();
      } catch (RuntimeException | Error failure) {
        LOG.error("a listener failed", failure);
      }
    }
  }

  private synchronized @Nullable Runnable next() {
    Runnable end = waiting.poll();
    if (end == null) {
      serving--;
    } else {
      taken++;
    }
    return end;
  }

  private void watch(BlockingWork work, long seen) {
    loop.schedule(TIMEOUT, () -> check(work, seen));
  }

  private synchronized void check(BlockingWork work, long seen) {
    watched = !waiting.isEmpty() && !closed;
    if (watched) {
      if (taken == seen) {
        begin(work);
      }
      watch(work, taken);
    }
  }

  /**
   * The result itself, for a caller that only waits for it. If nothing follows on what users would
   * have, no thread is woken to end that.
   */
  static <T> CompletableFuture<T> origin(CompletionStage<T> stage) {
    if (!(stage instanceof Result<T> result)) {
      return stage.toCompletableFuture();
    }
    result.onlyAwaited = result.getNumberOfDependents() == 0;
    return result.origin;
  }

  /** Ends the threads as soon as what runs on them has ended. */
  @Override
  public void close() {
    if (threads == null) {
      return;
    }
    synchronized (this) {
      for (int i = 0; !closed && i < Math.min(waiting.size(), LAST_THREADS); i++) {
        begin(threads);
      }
      closed = true;
    }
    threads.finish();
  }

  private static final class Result<T> extends CompletableFuture<T> {
    private final CompletableFuture<T> origin;
    private volatile boolean onlyAwaited;

    private Result(CompletableFuture<T> origin) {
      this.origin = origin;
    }

    private void end(T value, @Nullable Throwable failure) {
      if (failure == null) {
        complete(value);
      } else {
        completeExceptionally(failure);
      }
    }
  }
}
