/**
 * Contains {@link io.swarm4j.raft.RecoveryPlan}, which describes the recovery of a swarm that has
 * lost the majority of its managers.
 */
@NullMarked
package io.swarm4j.raft;

import org.jspecify.annotations.NullMarked;
