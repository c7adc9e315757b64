package io.swarm4j.store;

import io.swarm4j.model.Id;
import io.swarm4j.model.Internal;
import io.swarm4j.model.StoreObject;
import java.time.Instant;
import java.util.List;

/**
 * A transaction as it is recorded in the log, with the new value of each changed object.
 *
 * @param term the leader's term; every replica rejects an entry whose term is older than the newest
 *     term that it has seen
 * @param revision the revision that the entry produces; the entry applies only to a state of the
 *     preceding revision
 * @param at the time at which the leader created the transaction
 * @param puts the objects that were created or replaced, in their stored form
 * @param deletes the ids of the deleted objects
 * @param requests the numbers of the forwarded requests that the entry contains; the forwarding
 *     manager learns from them that its request was applied, even if the response is lost
 * @param authors the requesters of the changes; empty for changes that the orchestrator made
 *     automatically, and in entries of version 0.1.0
 */
@Internal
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

  /** Creates an entry that is not attributed to any user or client. */
  public LogEntry(
      long term,
      long revision,
      Instant at,
      List<StoreObject> puts,
      List<Id> deletes,
      List<Long> requests) {
    this(term, revision, at, puts, deletes, requests, List.of());
  }

  /**
   * Creates an entry that contains no forwarded requests and is not attributed to any user or
   * client.
   */
  public LogEntry(long term, long revision, Instant at, List<StoreObject> puts, List<Id> deletes) {
    this(term, revision, at, puts, deletes, List.of());
  }

  /** Returns the number of objects that this entry creates, replaces or deletes. */
  public int size() {
    return puts.size() + deletes.size();
  }
}
