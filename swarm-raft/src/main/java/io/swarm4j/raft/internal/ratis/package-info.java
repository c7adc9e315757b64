/**
 * Workarounds for behaviour of Apache Ratis, and the access to a member that they share. Each class
 * names the behaviour that makes it necessary; {@code RatisBehaviourTest} fails when that changes.
 */
@NullMarked
package io.swarm4j.raft.internal.ratis;

import org.jspecify.annotations.NullMarked;
