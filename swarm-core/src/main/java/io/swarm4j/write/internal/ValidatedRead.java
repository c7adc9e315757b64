package io.swarm4j.write.internal;

import io.swarm4j.model.Id;
import io.swarm4j.store.Change;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.ReadKey;
import io.swarm4j.store.internal.ReadSet;
import io.swarm4j.store.internal.StoreTransaction;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A read of the state that a follower made while it executed a request, together with a digest of
 * the result. The leader repeats the read on its own state. It commits the request's changes only
 * if its result has the same digest.
 */
public record ValidatedRead(ReadKey key, long digest) {
  /**
   * Selects the reads that the leader must validate before it commits a request that ran on a
   * follower.
   *
   * <p>If the follower's state may be stale, all reads are selected. If the follower has caught up
   * with the leader since the API call began, only reads of the application's records and of the
   * objects that they own are selected. In both cases, {@link ForwardedWrites} separately checks
   * that the specs are unchanged.
   *
   * <p>In the second case, the leader thus ignores only the progress that tasks, nodes and
   * roll-outs made during the call. In a busy swarm, that progress is so frequent that a follower
   * could never retry its request fast enough.
   *
   * @param base the state on which the request ran
   * @param changes the changes that the request made. Reads of these objects are left out, because
   *     the leader compares their versions anyway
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
