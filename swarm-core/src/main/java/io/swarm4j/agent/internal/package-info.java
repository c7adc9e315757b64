/**
 * The agent, which runs the tasks of a node, and the parts that Swarm4J's own runtimes share. Start
 * with {@link Agent}, and then read {@link TaskRun}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.agent.internal;

import org.jspecify.annotations.NullMarked;
