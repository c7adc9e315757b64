package io.swarm4j.assembly.internal;

import io.swarm4j.store.LogEntry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The transport of forwarded writes from a follower to the leader. */
public interface LeaderLink {
  /**
   * Sends a write to the leader, and sends it again while no leader answers.
   *
   * @return the leader's answer; cancelling it ends the retries
   */
  CompletableFuture<Outcome> send(Write write, Duration limit);

  /**
   * What a request did to a follower's copy of the state.
   *
   * @param base revision of the state that it was run on
   * @param expected for each put and delete in that order, the version of the object that it
   *     replaces; 0 for none
   * @param number identifies it; the same when it is sent again
   * @param premises all that a transaction has read; null for another request
   */
  record Write(
      long base,
      LogEntry changes,
      List<Long> expected,
      long number,
      @Nullable List<Premise> premises) {
    public Write(long base, LogEntry changes, List<Long> expected, long number) {
      this(base, changes, expected, number, null);
    }

    /** The same, resting on what the request's result states, if it does. */
    Write stating(@Nullable Object result) {
      return result instanceof Premise.Stated stated
          ? new Write(base, changes, expected, number, stated.premises())
          : this;
    }
  }

  /**
   * The leader's answer.
   *
   * @param committed the revision that the write is part of; null if it was refused as stale
   * @param newest a revision to catch up with before the request is run again
   */
  record Outcome(@Nullable Long committed, long newest) {}
}
