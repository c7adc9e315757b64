/**
 * The API for programs that embed a swarm. Most programs need five types:
 *
 * <ul>
 *   <li>{@link io.swarm4j.Swarm} starts a swarm, and leads to everything else.
 *   <li>{@link io.swarm4j.model.ServiceSpec} says what is to run.
 *   <li>{@link io.swarm4j.Services} applies a spec, waits for it and finds its ports.
 *   <li>{@link io.swarm4j.agent.jvm.JvmTask} is what Java code gets when it runs as a task.
 *   <li>{@link io.swarm4j.model.SwarmException} is the root of all errors.
 * </ul>
 *
 * <p>The other interfaces here, such as {@link io.swarm4j.Stacks} and {@link io.swarm4j.Nodes},
 * come from the methods of {@code Swarm}; the records are their results.
 */
@NullMarked
package io.swarm4j;

import org.jspecify.annotations.NullMarked;
