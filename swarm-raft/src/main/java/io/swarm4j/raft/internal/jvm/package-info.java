/**
 * An in-process transport for Ratis, with which managers in one JVM call each other without opening
 * a port. Start with {@link io.swarm4j.raft.internal.jvm.JvmRpcType}.
 */
@NullMarked
package io.swarm4j.raft.internal.jvm;

import org.jspecify.annotations.NullMarked;
