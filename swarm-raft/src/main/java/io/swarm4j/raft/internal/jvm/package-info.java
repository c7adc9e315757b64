/** The in-process transport of Ratis: managers of one JVM call each other without a port. */
@NullMarked
package io.swarm4j.raft.internal.jvm;

import org.jspecify.annotations.NullMarked;
