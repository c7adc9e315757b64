/**
 * The agent that runs tasks on a node, and the interfaces that runtimes implement.
 *
 * <p>Applications need this package only to write their own {@link io.swarm4j.agent.Runtime}, or to
 * describe a command in a task with {@link io.swarm4j.agent.ExecSpec}. To understand how a node
 * works, start with {@link io.swarm4j.agent.Agent}.
 */
@NullMarked
package io.swarm4j.agent;

import org.jspecify.annotations.NullMarked;
