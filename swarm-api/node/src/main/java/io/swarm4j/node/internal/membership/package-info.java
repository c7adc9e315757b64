/**
 * <strong>Not API.</strong> Cluster membership: bootstrap, join, leave, the Raft group of the
 * managers, and recovery.
 */
@NullMarked
package io.swarm4j.node.internal.membership;

import org.jspecify.annotations.NullMarked;
