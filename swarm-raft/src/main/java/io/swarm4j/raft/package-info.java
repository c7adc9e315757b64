/**
 * The log that replicates a swarm's state among its managers, based on Apache Ratis. Start with
 * {@link io.swarm4j.raft.RaftLog}.
 *
 * <p>Applications do not need this package, because a swarm with several managers sets up the log
 * automatically.
 */
@NullMarked
package io.swarm4j.raft;

import org.jspecify.annotations.NullMarked;
