package io.swarm4j.engine.internal.http;

import java.util.concurrent.atomic.AtomicLong;

/** A memory budget for the bodies of unanswered requests, shared by all connections of a server. */
final class RequestMemoryBudget {
  private final AtomicLong free;

  RequestMemoryBudget(long most) {
    this.free = new AtomicLong(most);
  }

  /**
   * Reserves the given number of bytes, and returns true. Returns false and reserves nothing if the
   * budget would be exceeded.
   */
  boolean take(long bytes) {
    if (free.addAndGet(-bytes) >= 0) {
      return true;
    }
    free.addAndGet(bytes);
    return false;
  }

  /** Returns previously reserved bytes to the budget. */
  void give(long bytes) {
    free.addAndGet(bytes);
  }
}
