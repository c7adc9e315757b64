package io.swarm4j.internal.calls;

import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs user callbacks, such as listeners and the dependent stages of returned futures, on threads
 * that may block. This keeps user code off the event loops.
 *
 * <p>A single thread normally runs all callbacks. If that thread makes no progress while other
 * callbacks are queued, the executor starts another thread. This keeps the number of threads low,
 * but a callback that blocks delays the next callback by a few milliseconds, and callbacks may then
 * run concurrently.
 *
 * <p>The executor owns its threads and the queue of waiting callbacks, and is thread-safe. Under
 * virtual time it has no threads, and runs the callbacks on an event loop.
 */
public final class CallbackExecutor implements Executor, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CallbackExecutor.class);
  private static final Duration TIMEOUT = Duration.ofMillis(5);

  /**
   * The maximum number of threads that {@link #close} starts to run the callbacks that are still
   * queued.
   */
  private static final int MAX_CLOSING_THREADS = 16;

  private final Loop loop;
  private final @Nullable BlockingWork threads;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private long taken;
  private int serving;

  /** The serving threads that have yet to run, for example because the JVM cannot start them. */
  private int starting;

  private boolean watched;
  private boolean closed;

  /**
   * Creates an executor that starts its threads on demand. Under virtual time the executor has no
   * threads, and callbacks run on {@code loop}.
   *
   * @param name the name of the executor's threads
   */
  public CallbackExecutor(Time time, String name, Loop loop) {
    this(time instanceof VirtualTime ? null : new BlockingWork(time, name, loop), loop);
  }

  /**
   * Creates an executor that runs callbacks on the given threads.
   *
   * @param threads the threads to use, or null under virtual time, where callbacks run on {@code
   *     loop}
   */
  public CallbackExecutor(@Nullable BlockingWork threads, Loop loop) {
    this.loop = loop;
    this.threads = threads;
  }

  /**
   * Queues a callback for execution. The callback is silently dropped if this executor is closed.
   */
  @Override
  public void execute(Runnable call) {
    if (threads == null) {
      loop.execute(call);
    } else {
      accept(threads, call);
    }
  }

  /**
   * Returns a future that completes when all callbacks that are waiting now have begun. This starts
   * no thread if none is waiting.
   */
  public synchronized CompletableFuture<@Nullable Void> progress() {
    CompletableFuture<@Nullable Void> reached = new CompletableFuture<>();
    if (threads == null || waiting.isEmpty() || !accept(threads, () -> reached.complete(null))) {
      reached.complete(null);
    }
    return reached;
  }

  /**
   * Returns a stage that has the same result as {@code origin} but completes on this executor's
   * threads, so that dependent stages added by users may block.
   */
  public <T> CompletionStage<T> of(CompletionStage<T> origin) {
    if (threads == null || origin.toCompletableFuture().isDone()) {
      return origin;
    }
    Result<T> result = new Result<>(origin.toCompletableFuture());
    origin.whenComplete((value, failure) -> {
      if (result.onlyAwaited || !accept(threads, () -> result.end(value, failure))) {
        result.end(value, failure);
      }
    });
    return result;
  }

  /**
   * Returns a stage with the same result that runs {@code abandon} if the user completes the
   * returned stage first, for example through {@code cancel} or {@code orTimeout}.
   */
  public static <T> CompletionStage<T> abandoning(CompletionStage<T> stage, Runnable abandon) {
    if (stage.toCompletableFuture().isDone()) {
      return stage;
    }
    if (stage instanceof Result<T> own && own.abandon == null) {
      own.abandon = abandon;
      return own;
    }
    Result<T> result = new Result<>(stage.toCompletableFuture());
    result.abandon = abandon;
    stage.whenComplete(result::end);
    return result;
  }

  /**
   * Marks the API call that returned the stage as abandoned, which means that its caller no longer
   * waits for the result. Does nothing for a stage that this class did not create.
   */
  static void abandon(CompletionStage<?> stage) {
    if (stage instanceof Result<?> result) {
      result.abandon();
    }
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
    work.execute(this::serve);
    serving++;
    starting++;
  }

  private void serve() {
    synchronized (this) {
      starting--;
    }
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
      watch(work, taken);
      if (taken == seen && starting == 0) {
        begin(work);
      }
    }
  }

  /**
   * Unwraps a stage that {@link #of} has returned, for a caller that only wants to block until the
   * result is available. The wrapper is normally completed on a callback thread. If it has no
   * dependent stages at this point, it is completed directly instead, which saves waking that
   * thread.
   */
  static <T> CompletableFuture<T> origin(CompletionStage<T> stage) {
    if (!(stage instanceof Result<T> result)) {
      return stage.toCompletableFuture();
    }
    result.onlyAwaited = result.getNumberOfDependents() == 0;
    return result.origin;
  }

  /**
   * Stops accepting callbacks. The threads exit once the queued and running callbacks have
   * finished.
   */
  @Override
  public void close() {
    if (threads == null) {
      return;
    }
    synchronized (this) {
      for (int i = 0; !closed && i < Math.min(waiting.size(), MAX_CLOSING_THREADS); i++) {
        begin(threads);
      }
      closed = true;
    }
    threads.finish();
  }

  private static final class Result<T> extends CompletableFuture<T> {
    private final CompletableFuture<T> origin;
    private volatile boolean onlyAwaited;
    private volatile boolean givenUp;
    private volatile @Nullable Runnable abandon;

    private Result(CompletableFuture<T> origin) {
      this.origin = origin;
    }

    private void end(T value, @Nullable Throwable failure) {
      if (givenUp) {
        return;
      }
      if (failure == null) {
        super.complete(value);
      } else {
        super.completeExceptionally(failure);
      }
    }

    private void abandon() {
      Runnable action = abandon;
      if (action != null && !origin.isDone()) {
        action.run();
      }
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
      return endedByUser(() -> super.cancel(mayInterruptIfRunning));
    }

    @Override
    public boolean complete(T value) {
      return endedByUser(() -> super.complete(value));
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
      return endedByUser(() -> super.completeExceptionally(failure));
    }

    /**
     * Completes or cancels this stage on behalf of user code. First marks the API call that
     * returned the stage as abandoned, so that this happens before any dependent stage runs. Then
     * calls {@code outcome}, which performs the completion or cancellation.
     */
    private boolean endedByUser(BooleanSupplier outcome) {
      givenUp = true;
      abandon();
      return outcome.getAsBoolean();
    }
  }
}
