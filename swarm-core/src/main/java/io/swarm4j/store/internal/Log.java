package io.swarm4j.store.internal;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Puts transactions into a single total order and commits them. Implementations work in memory,
 * write to a file, or replicate the entries.
 *
 * <p>A log delivers the same entries in the same order to the {@link Replica} of every manager.
 * Proposals are asynchronous, so a leader can have several in flight. Implementations are
 * thread-safe.
 */
public interface Log extends AutoCloseable {

  /**
   * Opens the log. Delivers the newest snapshot and all later entries to {@code replica}, and then
   * delivers each new entry when it is committed.
   *
   * @throws io.swarm4j.model.SwarmException if the stored data cannot be read; the message says
   *     what to do
   */
  void open(Replica replica);

  /**
   * Proposes an entry for commit. The proposals of one leader are committed in the order in which
   * they were made. After a proposal fails, this manager is no longer the leader until {@link
   * Replica#leadershipGained} is called again.
   *
   * @return a stage that completes when the entry has been committed and delivered to the replica,
   *     or fails with {@link UnavailableException} if the entry was not committed or the outcome is
   *     unknown
   */
  CompletionStage<Void> propose(LogEntry entry);

  /**
   * Returns the number of changes after which a transaction counts as full, so that further work is
   * deferred to the next transaction.
   *
   * <p>This limit bounds the duration of one iteration of the control loop, and the size of a log
   * entry that is sent to other managers.
   *
   * @param head the state from which the transaction starts
   */
  int fullEntrySize(State head);

  /**
   * Returns the time since a majority of the managers last confirmed this manager as the leader.
   * The time starts when this manager sent the message that the majority acknowledged. No newer
   * leader can have been elected before that moment.
   *
   * <p>Returns zero if this log's leader can never be replaced without knowing it. This method does
   * not block.
   *
   * @since 0.3.0
   */
  default Duration unconfirmedFor() {
    return Duration.ZERO;
  }

  /**
   * Closes the log and fails the proposals that have not been committed. This method is idempotent.
   */
  @Override
  void close();

  /**
   * Receives the committed entries and the leadership changes of a log. The log calls one method at
   * a time, on any thread.
   */
  interface Replica {

    /** Replaces the replica's entire state with a snapshot. */
    void restore(View state);

    /** Delivers the next committed entry. */
    void committed(LogEntry entry);

    /**
     * Reports that a new leadership term has begun. Any entry of an earlier term that is delivered
     * afterwards is stale, and every replica rejects it.
     *
     * <p>Every replica receives this call at the same position in the sequence of log entries, so
     * all replicas agree on the term. The method is also called after a snapshot is restored, and
     * when the log is opened.
     */
    void termBegan(long term);

    /**
     * Reports that this replica is now the leader in the given term. All committed entries have
     * been delivered, and no entry of an earlier term will follow.
     */
    void leadershipGained(long term);

    /** Reports that this replica is no longer the leader. */
    void leadershipLost();

    /**
     * Reports that the log has failed, for example because its disk is full. No more entries are
     * delivered until the manager is restarted, or the log resumes and calls {@link #termBegan}.
     *
     * @param why the failure, with a message that says what to do
     */
    default void failed(UnavailableException why) {}

    /**
     * Returns the latest committed state, from which the log writes a snapshot. May be called on
     * any thread.
     */
    View state();
  }
}
