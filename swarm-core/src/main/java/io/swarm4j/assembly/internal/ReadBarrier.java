package io.swarm4j.assembly.internal;

import io.swarm4j.dispatcher.Manager;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A barrier for linearizable reads: waits until a manager's replica has every change that was
 * confirmed before the read. That holds for a leader's copy, too: another one may lead by now.
 * Those who come while the leader is being asked wait together for the next answer. Thread-safe.
 */
public final class ReadBarrier implements AutoCloseable {
  /** As long as a lost leader's replacement may take on a busy machine. */
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** The start of a leader's term ends it. */
  private static final Duration RETRY = Duration.ofMillis(50);

  private final Manager manager;
  private final Supplier<CompletionStage<Void>> barrier;
  private @Nullable CompletableFuture<Void> next;
  private @Nullable CompletableFuture<Void> current;
  private boolean asking;
  private @Nullable Runnable pausing; // of the manager's loop
  private boolean closed;

  /**
   * For the copy of {@code manager}.
   *
   * @param barrier completes once the log has handed over all that was committed when it was called
   */
  public ReadBarrier(Manager manager, Supplier<CompletionStage<Void>> barrier) {
    this.manager = manager;
    this.barrier = barrier;
  }

  /** Completes once the copy is as new as it has to be; fails if no manager leads for too long. */
  public CompletionStage<Void> caughtUp() {
    CompletableFuture<Void> mine;
    synchronized (this) {
      if (closed) {
        return CompletableFuture.failedFuture(gone());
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
    barrier
        .get()
        .whenComplete(
            (done, failure) ->
                manager.loop().execute(() -> answered(round, deadline, failure))); // behind commits
  }

  private void answered(
      CompletableFuture<Void> round, MonotonicTime deadline, @Nullable Throwable failure) {
    UnavailableException broken = manager.store().failure().orElse(null);
    if (failure == null) {
      round.complete(null);
    } else if (broken != null) {
      round.completeExceptionally(
          new UnavailableException(String.valueOf(broken.getMessage()), broken));
    } else if (MonotonicTime.now(manager.loop()).isAfter(deadline)) {
      round.completeExceptionally(Forwarder.cause(failure));
    } else {
      Runnable retry = () -> ask(round, deadline);
      pausing = retry;
      manager
          .loop()
          .schedule(
              RETRY,
              () -> {
                if (pausing == retry) {
                  retry();
                }
              });
      return;
    }
    ask();
  }

  /** Asks at once if it waits to ask again: a leader has begun. On the manager's loop. */
  public void retry() {
    Runnable waiting = pausing;
    pausing = null;
    if (waiting != null) {
      waiting.run();
    }
  }

  private static UnavailableException gone() {
    return new UnavailableException("this node is no longer a manager; ask one that is");
  }

  /** Tells all who wait: the manager's loop ends, and no answer would reach them. */
  @Override
  public void close() {
    CompletableFuture<Void> waiting;
    CompletableFuture<Void> asked;
    synchronized (this) {
      closed = true;
      waiting = next;
      asked = current;
    }
    if (waiting != null) {
      waiting.completeExceptionally(gone());
    }
    if (asked != null) {
      asked.completeExceptionally(gone());
    }
  }
}
