package io.swarm4j.store.internal;

import io.swarm4j.model.Id;
import io.swarm4j.model.StoreObject;
import io.swarm4j.store.View;
import java.time.Instant;
import java.util.List;

/**
 * A transaction as it is recorded in the log, with the new value of each changed object.
 *
 * <p>An entry is not changed after it is created, so the manager's loop and the log's threads can
 * share it. Because an entry holds whole objects, a replica applies it without running the request
 * again. In return, a small change to a large object makes a large entry.
 *
 * @param term the leader's term. Every replica rejects an entry whose term is older than the newest
 *     term that it has seen
 * @param revision the revision of the state after this entry. The entry can be applied only to a
 *     state with the preceding revision
 * @param at the time at which the leader created the transaction
 * @param puts the objects that were created or replaced, in their stored form
 * @param deletes the ids of the deleted objects
 * @param requests the numbers of the requests that other managers forwarded to the leader and that
 *     this entry applies. A manager that finds its number here knows that its request was applied,
 *     even if the leader's response is lost
 * @param authors the users or clients that requested the changes. The list is empty for changes
 *     that the orchestrator made automatically, and in entries that version 0.1.0 wrote
 */
public record LogEntry(
    long term,
    long revision,
    Instant at,
    List<StoreObject> puts,
    List<Id> deletes,
    List<Long> requests,
    List<Authored> authors) {

  public LogEntry {
    requests = requests == null ? List.of() : requests;
    authors = authors == null ? List.of() : authors;
  }

  /**
   * Creates an entry that contains no forwarded requests and is not attributed to any user or
   * client.
   */
  public LogEntry(long term, long revision, Instant at, List<StoreObject> puts, List<Id> deletes) {
    this(term, revision, at, puts, deletes, List.of(), List.of());
  }

  /** Returns the number of objects that this entry creates, replaces or deletes. */
  public int size() {
    return puts.size() + deletes.size();
  }

  /** Returns the state that results from applying this committed entry to a view. */
  public View appliedTo(View view) {
    StoreTransaction tx = new StoreTransaction(view, at(), Integer.MAX_VALUE);
    tx.replay(this);
    return TableView.inside(view).withSameConfinement(tx.result(tx.netChanges(), authors()));
  }
}
