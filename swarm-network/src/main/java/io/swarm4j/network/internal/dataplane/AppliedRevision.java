package io.swarm4j.network.internal.dataplane;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the latest revision that a data plane has applied, and lets callers wait for a revision.
 * This class is thread-safe.
 */
public final class AppliedRevision {
  private final PriorityQueue<Waiter> waiters =
      new PriorityQueue<>(Comparator.comparingLong(Waiter::revision));
  private long revision;

  private record Waiter(long revision, CompletableFuture<Void> done) {}

  /** Returns the latest applied revision, or 0 if none has been applied yet. */
  public synchronized long revision() {
    return revision;
  }

  /** Returns a stage that completes once {@code wanted} or a later revision has been applied. */
  public CompletionStage<Void> whenReached(long wanted) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    synchronized (this) {
      if (wanted > revision) {
        waiters.add(new Waiter(wanted, done));
        return done;
      }
    }
    done.complete(null);
    return done;
  }

  /**
   * Records that a revision has been applied, and completes the stages that wait for it. A revision
   * lower than the current one has no effect.
   */
  public void reached(long reached) {
    Waiter next = poll(reached);
    while (next != null) {
      next.done.complete(null);
      next = poll(reached);
    }
  }

  /**
   * Forgets the applied revision, because the following revisions belong to another history.
   *
   * @since 0.11.0
   */
  public synchronized void rewind() {
    revision = 0;
  }

  private synchronized @Nullable Waiter poll(long reached) {
    revision = Math.max(revision, reached);
    Waiter first = waiters.peek();
    return first != null && first.revision <= revision ? waiters.poll() : null;
  }
}
