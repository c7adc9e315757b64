package io.swarm4j.write.internal;

import io.swarm4j.model.RecordId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.store.internal.LogEntry;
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
   * A write that a follower asks the leader to commit. The follower has run a request on its own
   * copy of the state, and sends the resulting changes.
   *
   * @param base the revision of the state on which the request ran
   * @param expected the version that each changed object had before the request, or 0 if the object
   *     did not exist. The versions for the puts come first, followed by those for the deletes
   * @param number the id of this write, which stays the same when the write is sent again
   * @param premises everything that the request has read if it is an application's transaction, or
   *     null for any other request
   * @param reads the queries that the request has made on the follower's copy of the state
   * @param overwrites the written records whose concurrent changes are no conflict, see {@link
   *     Overwrites}
   * @param busyJobs the written jobs whose concurrent runs are no conflict
   */
  record Write(
      long base,
      LogEntry changes,
      List<Long> expected,
      long number,
      @Nullable List<Premise> premises,
      List<ValidatedRead> reads,
      List<RecordId> overwrites,
      List<BusyJob> busyJobs) {

    Write reading(List<ValidatedRead> validated) {
      return new Write(base, changes, expected, number, premises, validated, overwrites, busyJobs);
    }

    Write merging(List<BusyJob> jobs) {
      return new Write(base, changes, expected, number, premises, reads, overwrites, jobs);
    }

    /** Returns a copy with objects, versions and premises that fit the leader's state. */
    Write rebased(List<StoreObject> puts, List<Long> versions, @Nullable List<Premise> remaining) {
      LogEntry entry =
          new LogEntry(
              changes.term(),
              changes.revision(),
              changes.at(),
              puts,
              changes.deletes(),
              changes.requests(),
              changes.authors());
      return new Write(base, entry, versions, number, remaining, reads, overwrites, busyJobs);
    }

    /**
     * Returns a copy of this write that also lists the objects that the request has read, so that
     * the leader can check them for conflicts. The list comes from {@code result} if that is a
     * {@link Premise.Stated}. Otherwise this write is returned unchanged.
     */
    Write stating(@Nullable Object result) {
      return result instanceof Premise.Stated stated
          ? new Write(
              base,
              changes,
              expected,
              number,
              stated.premises(),
              reads,
              stated.overwrites(),
              busyJobs)
          : this;
    }

    /**
     * Returns whether the request's writes already include a {@linkplain RequestReceipts receipt}.
     * A receipt is a stored record that prevents a retried request from being applied twice.
     */
    boolean hasReceipt() {
      return changes.puts().stream().anyMatch(RequestReceipts::isReceipt);
    }
  }

  /**
   * The leader's response to a write that a follower has forwarded. The leader rejects the write if
   * the follower computed it from outdated state.
   *
   * @param committed the revision that contains the write, or null if the write was rejected
   * @param newest the revision that the follower must reach before it runs the request again
   * @param refusal why the write was rejected. It is null if the write was committed
   */
  record Outcome(@Nullable Long committed, long newest, @Nullable WriteRefusal refusal) {
    public Outcome(@Nullable Long committed, long newest) {
      this(committed, newest, null);
    }
  }
}
