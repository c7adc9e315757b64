/**
 * The node's side: the state machine of its tasks, and the runtimes that run them.
 *
 * <p>You need this package only to write a {@link io.swarm4j.agent.Runtime} of your own, or for the
 * {@link io.swarm4j.agent.ExecSpec} of a command in a task.
 */
@NullMarked
package io.swarm4j.agent;

import org.jspecify.annotations.NullMarked;
