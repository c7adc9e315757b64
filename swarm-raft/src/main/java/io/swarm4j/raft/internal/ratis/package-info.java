/**
 * Workarounds for behaviour of Apache Ratis. Each class describes the behaviour that makes it
 * necessary, and {@code RatisBehaviourTest} fails when that behaviour changes. Start with {@link
 * io.swarm4j.raft.internal.ratis.Division}, through which most of them access a Raft member.
 */
@NullMarked
package io.swarm4j.raft.internal.ratis;

import org.jspecify.annotations.NullMarked;
