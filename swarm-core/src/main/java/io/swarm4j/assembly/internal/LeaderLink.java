package io.swarm4j.assembly.internal;

import io.swarm4j.store.LogEntry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Transports forwarded writes from a follower to the leader. */
public interface LeaderLink {
  /**
   * Sends a write to the leader, and retries for up to {@code limit} while no leader responds.
   *
   * @return the leader's response; cancelling the future stops the retries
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
   * @param reads what the request has read from the follower's replica; empty from a manager of
   *     0.4.0
   */
  record Write(
      long base,
      LogEntry changes,
      List<Long> expected,
      long number,
      @Nullable List<Premise> premises,
      List<ValidatedRead> reads) {

    public Write(
        long base,
        LogEntry changes,
        List<Long> expected,
        long number,
        @Nullable List<Premise> premises) {
      this(base, changes, expected, number, premises, List.of());
    }

    Write reading(List<ValidatedRead> validated) {
      return new Write(base, changes, expected, number, premises, validated);
    }

    public Write(long base, LogEntry changes, List<Long> expected, long number) {
      this(base, changes, expected, number, null);
    }

    /**
     * Returns a copy of this write that lists what the request has read (its premises), as declared
     * by the request's result. Returns this write if the result declares no premises.
     */
    Write stating(@Nullable Object result) {
      return result instanceof Premise.Stated stated
          ? new Write(base, changes, expected, number, stated.premises(), reads)
          : this;
    }

    /**
     * Returns whether the request has written its own {@linkplain RequestReceipts receipt}, the
     * stored record that it was applied.
     */
    boolean hasReceipt() {
      return changes.puts().stream().anyMatch(RequestReceipts::isReceipt);
    }
  }

  /**
   * The leader's response to a forwarded write.
   *
   * @param committed the revision that contains the write, or null if the write was rejected as
   *     stale
   * @param newest the revision that the follower must reach before it runs the request again
   */
  record Outcome(@Nullable Long committed, long newest) {}
}
