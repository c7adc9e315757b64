/**
 * The messages that agents and managers exchange. The same objects are passed in memory within a
 * JVM and serialized between processes.
 *
 * <p>Start with {@link ToManager} and {@link ToNode}, which define a node's session. {@link ToTask}
 * and {@link FromTask} define the streams within a session.
 */
@NullMarked
package io.swarm4j.agent.internal.protocol;

import org.jspecify.annotations.NullMarked;
