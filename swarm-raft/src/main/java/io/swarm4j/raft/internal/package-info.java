/**
 * The log that replicates a swarm's state among its managers, based on Apache Ratis. Start with
 * {@link RaftLog}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.raft.internal;

import org.jspecify.annotations.NullMarked;
