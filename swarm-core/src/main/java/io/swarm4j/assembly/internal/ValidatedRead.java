package io.swarm4j.assembly.internal;

import io.swarm4j.model.Id;
import io.swarm4j.model.SinceLevel;
import io.swarm4j.store.Change;
import io.swarm4j.store.StoreTransaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.ReadKey;
import io.swarm4j.store.internal.ReadSet;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A query that a request made on a follower, with a digest of the answer. The leader commits the
 * request's write only if it gets the same digest.
 */
@SinceLevel(5)
public record ValidatedRead(ReadKey key, long digest) {
  /**
   * Returns the reads of a request on a follower that the leader has to validate.
   *
   * <p>If the follower may lag, these are all reads. If it has caught up since the call began, they
   * are the reads of records and their dependents. {@link ForwardedWrites} validates specs in
   * either case.
   *
   * <p>Only the progress of tasks, nodes and roll-outs during the call is then left unchecked. A
   * busy swarm changes that faster than any follower could repeat its request.
   *
   * @param base the state on which the request ran
   * @param changes the changes that the request made; the leader compares the versions of these
   *     objects anyway
   */
  static List<ValidatedRead> of(ReadSet reads, View base, List<Change> changes, boolean mayLag) {
    Set<Id> written = changes.stream().map(Change::id).collect(Collectors.toSet());
    StoreTransaction before = new StoreTransaction(base, Instant.EPOCH, Integer.MAX_VALUE);
    return reads.keys().stream()
        .filter(key -> mayLag || key.isAboutRecords())
        .filter(key -> key.query() != ReadKey.Query.OBJECT || !written.contains(key.id()))
        .map(key -> new ValidatedRead(key, key.digestIn(before)))
        .toList();
  }

  /**
   * Checks whether the reads that an API request made on a follower are still valid on the leader.
   * Returns true if every read gives the same result in the leader's transaction {@code tx}.
   */
  static boolean hold(List<ValidatedRead> reads, StoreTransaction tx) {
    return reads.stream().allMatch(read -> read.key.digestIn(tx) == read.digest);
  }
}
