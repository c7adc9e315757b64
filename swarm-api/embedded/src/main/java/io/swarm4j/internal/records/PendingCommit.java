package io.swarm4j.internal.records;

import io.swarm4j.internal.Host;
import io.swarm4j.store.Transaction;
import org.jspecify.annotations.Nullable;

/** A transaction whose function has returned, and whose writes have yet to be committed. */
interface PendingCommit {
  /** Returns the backend through which the writes are submitted. */
  Host host();

  Draft draft();

  /** Submits the transaction as a request of its own, and handles the outcome. */
  void sendAlone();

  /**
   * Applies the writes of a draft that {@linkplain Draft#keepsOrder keeps its order}, unless an
   * earlier attempt has committed them. Returns the revision that has the writes.
   */
  long writeTo(Transaction tx);

  /** Returns whether the caller still waits, and the deadline has not passed. */
  boolean isAwaited();

  /** Ends the call with the revision of its commit, or with a failure. */
  void end(long revision, @Nullable Throwable failure);
}
