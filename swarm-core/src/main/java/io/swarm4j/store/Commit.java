package io.swarm4j.store;

import java.time.Instant;
import java.util.List;

/**
 * A committed transaction, together with the states before and after it.
 *
 * @param revision the revision that the commit produced
 * @param at the time at which the leader created the transaction
 * @param requests the ids of the forwarded requests that this commit contains. A forwarded request
 *     is a write that a follower has sent to the leader
 * @param changes the changes, at most one per object
 * @param before the state before the commit
 * @param after the state after the commit
 */
public record Commit(
    long revision,
    Instant at,
    List<Long> requests,
    List<Change> changes,
    View before,
    View after) {}
