/**
 * What a swarm consists of: ids, specs, objects and states, all of them immutable.
 *
 * <p>Start with {@link io.swarm4j.model.ServiceSpec#of} and the {@code with} methods of its result.
 * You write specs; the swarm returns objects, such as {@link io.swarm4j.model.Service}, {@link
 * io.swarm4j.model.Task} and {@link io.swarm4j.model.Node}. Errors extend {@link
 * io.swarm4j.model.SwarmException}. The other types are parts of these: look one up when a method
 * leads you to it.
 */
@NullMarked
package io.swarm4j.model;

import org.jspecify.annotations.NullMarked;
