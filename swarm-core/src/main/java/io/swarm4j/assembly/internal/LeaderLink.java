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
   * The writes that a request produced on a follower's replica of the state.
   *
   * @param base the revision of the state on which the request ran
   * @param expected the version of the replaced object for each put and then for each delete, or 0
   *     if the object did not exist
   * @param number the id of the write, which stays the same when the write is sent again
   * @param premises everything that a user transaction has read, or null for other requests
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

    /**
     * Returns a copy of this write with the premises of the request's result, or this write if the
     * result declares no premises.
     */
    Write stating(@Nullable Object result) {
      return result instanceof Premise.Stated stated
          ? new Write(base, changes, expected, number, stated.premises())
          : this;
    }

    /** Returns whether the request has written its own {@linkplain RequestReceipts receipt}. */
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
