package io.swarm4j.network.internal.lb;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The runtime state of a backend, shared by all frontends that use its id: its connection counts,
 * and the callers that wait for its connections to close. This class is thread-safe.
 */
final class BackendState {
  private static final int PARTS = 1000;

  private final long since;
  private final AtomicInteger active = new AtomicInteger();
  private final AtomicLong accepted = new AtomicLong();
  private final Queue<CompletableFuture<Boolean>> waiters = new ConcurrentLinkedQueue<>();

  /**
   * Creates the state of a backend that has just been added.
   *
   * @param now the current time in nanoseconds, from an arbitrary origin
   */
  BackendState(long now) {
    this.since = now;
  }

  /**
   * Returns whether this backend may take the next connection during its slow start. Slow start
   * ramps up the traffic to a newly added backend. The probability of true rises linearly with the
   * backend's age, and reaches 1 after {@code slowStart} nanoseconds.
   *
   * @param turn a number that is hashed to make the pseudo-random decision
   */
  boolean isDue(long now, long slowStart, int turn) {
    long age = now - since;
    return age >= slowStart
        || Long.remainderUnsigned(Mix.of(turn), PARTS) < PARTS * (double) age / slowStart;
  }

  void opened() {
    active.incrementAndGet();
  }

  /** Counts a TCP connection or UDP flow that the backend has accepted. */
  void accepted() {
    accepted.incrementAndGet();
  }

  /**
   * Returns the number of connections that were accepted since the last call, and resets the count.
   */
  long takeAccepted() {
    return accepted.getAndSet(0);
  }

  void closed() {
    if (active.decrementAndGet() == 0) {
      wakeWaiters();
    }
  }

  int active() {
    return active.get();
  }

  /** Returns a future that completes with true once the backend has no connections. */
  CompletableFuture<Boolean> idle() {
    CompletableFuture<Boolean> idle = new CompletableFuture<>();
    waiters.add(idle);
    // Checks the connection count only after the future has been added to the waiters. Otherwise
    // the last connection could close between the two steps, and the future would never complete.
    if (active.get() == 0) {
      wakeWaiters();
    }
    return idle;
  }

  /**
   * Unregisters a future that {@link #idle} returned. Call this method when you stop waiting for
   * the future.
   */
  @SuppressWarnings("CollectionUndefinedEquality") // Waiters are compared by identity.
  void forget(CompletableFuture<Boolean> waiter) {
    waiters.remove(waiter);
  }

  private void wakeWaiters() {
    CompletableFuture<Boolean> waiter;
    while ((waiter = waiters.poll()) != null) {
      waiter.complete(true);
    }
  }
}
