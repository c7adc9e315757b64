/**
 * The log that replicates a swarm's state among its managers, on Apache Ratis.
 *
 * <p>Programs do not need this package: a swarm with several managers sets it up.
 */
@NullMarked
package io.swarm4j.raft;

import org.jspecify.annotations.NullMarked;
