package io.swarm4j.write.internal;

import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes reads linearizable by waiting until a manager's replica has every change that was confirmed
 * before the read began. The leader needs the barrier too, because it may have been replaced
 * without noticing.
 *
 * <p>Each round asks the log for confirmation once. Callers that arrive during a round share the
 * next round, so at most one confirmation is in progress, but a caller may wait for up to two
 * rounds. This class is thread-safe, and completes the rounds on the manager's loop.
 */
public final class ReadBarrier implements AutoCloseable {
  /**
   * How long an attempt to catch up with the leader is retried. This is long enough to elect a new
   * leader on a busy machine.
   */
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /**
   * The delay before a failed attempt to catch up with the leader is retried. The election of a
   * leader cuts the delay short.
   */
  private static final Duration RETRY = Duration.ofMillis(50);

  private final Manager manager;
  private final Supplier<CompletionStage<Void>> barrier;
  private @Nullable CompletableFuture<Void> next;
  private @Nullable CompletableFuture<Void> current;
  private boolean asking;
  private @Nullable Runnable scheduledRetry; // Confined to the manager's loop.

  /** The message with which reads fail, or null while this barrier is open. */
  private @Nullable String closedBecause;

  /**
   * Creates a read barrier for the replica of {@code manager}.
   *
   * @param barrier completes once the log has delivered all entries that were committed at the time
   *     of the call
   */
  public ReadBarrier(Manager manager, Supplier<CompletionStage<Void>> barrier) {
    this.manager = manager;
    this.barrier = barrier;
  }

  /**
   * Returns a stage that completes once the replica has every change that was confirmed before this
   * call. The stage fails if there is no leader for ten seconds.
   */
  public CompletionStage<Void> caughtUp() {
    CompletableFuture<Void> mine;
    synchronized (this) {
      if (closedBecause != null) {
        return CompletableFuture.failedFuture(new UnavailableException(closedBecause));
      }
      if (next == null) {
        next = new CompletableFuture<>();
      }
      mine = next;
      if (asking) {
        return mine;
      }
      asking = true;
    }
    ask();
    return mine;
  }

  private void ask() {
    CompletableFuture<Void> round;
    synchronized (this) {
      round = next;
      next = null;
      current = round;
      asking = round != null;
    }
    if (round != null) {
      ask(round, MonotonicTime.now(manager.loop()).plus(LIMIT));
    }
  }

  private void ask(CompletableFuture<Void> round, MonotonicTime deadline) {
    // The round must also end if the log throws, for example because it cannot start a thread.
    CompletableFuture.completedStage(barrier)
        .thenCompose(Supplier::get)
        .whenComplete((_, failure) ->
            // Handles the result on the manager's loop, so that the commits that are already
            // queued there are applied before the waiting reads continue.
            manager.loop().execute(() -> answered(round, deadline, failure)));
  }

  @SuppressWarnings("ReferenceEquality")
  private void answered(
      CompletableFuture<Void> round, MonotonicTime deadline, @Nullable Throwable failure) {
    UnavailableException broken = manager.store().failure().orElse(null);
    if (failure == null) {
      round.complete(null);
    } else if (broken != null) {
      round.completeExceptionally(
          new UnavailableException(String.valueOf(broken.getMessage()), broken));
    } else if (MonotonicTime.now(manager.loop()).isAfter(deadline)) {
      round.completeExceptionally(Failures.cause(failure));
    } else {
      Runnable retry = () -> ask(round, deadline);
      scheduledRetry = retry;
      manager
          .loop()
          .schedule(
              RETRY,
              () -> {
                if (scheduledRetry == retry) {
                  retry();
                }
              });
      return;
    }
    ask();
  }

  /**
   * Runs the scheduled retry of a failed attempt to catch up with the leader now, without waiting
   * for its timer. Call this on the manager's loop when a leader has been elected. Does nothing if
   * no retry is scheduled.
   */
  public void retry() {
    Runnable waiting = scheduledRetry;
    scheduledRetry = null;
    if (waiting != null) {
      waiting.run();
    }
  }

  /**
   * Fails all waiting readers. They would never complete otherwise, because the manager's loop is
   * shutting down.
   */
  @Override
  public void close() {
    close("this node is no longer a manager; send the request to a manager");
  }

  /**
   * Fails all waiting and later readers with the given message. Does nothing if this barrier is
   * already closed.
   */
  public void close(String reason) {
    CompletableFuture<Void> waiting;
    CompletableFuture<Void> asked;
    synchronized (this) {
      if (closedBecause != null) {
        return;
      }
      closedBecause = reason;
      waiting = next;
      asked = current;
    }
    if (waiting != null) {
      waiting.completeExceptionally(new UnavailableException(reason));
    }
    if (asked != null) {
      asked.completeExceptionally(new UnavailableException(reason));
    }
  }
}
