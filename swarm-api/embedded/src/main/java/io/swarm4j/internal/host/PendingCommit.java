package io.swarm4j.internal.host;

import io.swarm4j.model.OutcomeUnknownException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.Transaction;
import io.swarm4j.write.internal.Premise;
import io.swarm4j.write.internal.RequestContext;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A transaction whose function has returned, and whose writes have yet to be committed. */
public interface PendingCommit {
  /** The pause before a commit is sent again. */
  Duration PAUSE = Duration.ofMillis(100);

  /**
   * Describes the writes of a transaction.
   *
   * @param bytes the size of the written values
   * @param dependencies the targets except for the records that are only set
   * @param keepOrder whether the leader would commit the transaction in the order of the calls
   */
  record Writes(
      int count,
      int bytes,
      Set<Premise.Key> targets,
      Set<Premise.Key> dependencies,
      boolean keepOrder) {}

  /** Returns whether a commit that has failed for this reason can safely be sent again. */
  static boolean isTransient(@Nullable Throwable failure) {
    return failure instanceof UnavailableException && !(failure instanceof OutcomeUnknownException);
  }

  Writes writes();

  RequestContext context();

  /** Submits a request in this transaction's scope. The stage completes on the swarm's threads. */
  <T> CompletionStage<T> submit(RequestContext shared, Function<Transaction, T> request);

  /** Submits the transaction as a request of its own, and handles the outcome. */
  void sendAlone();

  /**
   * Applies writes that keep their order, unless an earlier attempt has committed them. Returns the
   * revision that has the writes.
   */
  long writeTo(Transaction tx);

  /** Returns whether the caller still waits, and the deadline has not passed. */
  boolean isAwaited();

  /** Ends the call with the revision of its commit, or with a failure. */
  void end(long revision, @Nullable Throwable failure);
}
