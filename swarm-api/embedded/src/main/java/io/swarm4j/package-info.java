/**
 * The API for programs that embed a swarm. Most programs need only five types:
 *
 * <ul>
 *   <li>{@link io.swarm4j.Swarm} starts a swarm and gives access to everything else. Read it first.
 *   <li>{@link io.swarm4j.model.ServiceSpec} describes what should run.
 *   <li>{@link io.swarm4j.Services} applies a spec, waits for its tasks and finds their ports.
 *   <li>{@link io.swarm4j.agent.jvm.JvmTask} is the environment of Java code that runs as a task.
 *   <li>{@link io.swarm4j.model.SwarmException} is the superclass of the library's exceptions.
 * </ul>
 *
 * <p>The methods of {@code Swarm} return the other interfaces of this package, such as {@link
 * io.swarm4j.Stacks} and {@link io.swarm4j.Nodes}. Most of the record types are the results of
 * their methods.
 *
 * <p>A method that changes the swarm blocks until the change is committed, and the swarm then
 * carries out the change in the background. The method throws an {@link
 * io.swarm4j.model.UnavailableException} if the swarm has no leader, is closed, or does not respond
 * within one minute. Methods whose names end in {@code Async} return a {@link
 * java.util.concurrent.CompletionStage} instead of waiting for the result. They report failures
 * through that stage, although some of them throw immediately if an argument is invalid or names no
 * object.
 */
@NullMarked
package io.swarm4j;

import org.jspecify.annotations.NullMarked;
