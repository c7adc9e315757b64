/**
 * The interfaces that a runtime implements or calls.
 *
 * <p>Applications need this package only to write their own {@link io.swarm4j.agent.Runtime}, or to
 * describe a command in a task with {@link io.swarm4j.agent.ExecSpec}. See {@code
 * docs/extending.md} in the manual.
 */
@NullMarked
package io.swarm4j.agent;

import org.jspecify.annotations.NullMarked;
