package io.swarm4j;

import io.swarm4j.model.Experimental;
import io.swarm4j.network.dataplane.TrafficCounts;
import io.swarm4j.store.StoreCounts;

/**
 * Statistics of the work that this process has done for its swarm since it started.
 *
 * @param leading whether the manager of this process is the leader
 * @param store the commits and elections of the manager of this process
 * @param traffic the counts of connections, bytes and name lookups, which are all 0 if another
 *     process or the kernel carries the traffic
 * @param diskBytes the size of the data directory in bytes, without the files of tasks, or 0 if
 *     there is no data directory
 * @since 0.2.0
 */
@Experimental
public record Counts(boolean leading, StoreCounts store, TrafficCounts traffic, long diskBytes) {}
