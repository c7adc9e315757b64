/**
 * Contains the immutable data model of a swarm: specs, stored objects, ids and states.
 *
 * <p>Start with {@link io.swarm4j.model.ServiceSpec#of} and the {@code with} methods of the spec
 * that it returns. An application submits specs, which describe the desired state. The swarm
 * returns stored objects, such as {@link io.swarm4j.model.Service}, {@link io.swarm4j.model.Task}
 * and {@link io.swarm4j.model.Node}. Most other types are components of these specs and objects.
 *
 * <p>Specs validate their values when they are created. All exceptions in this package extend
 * {@link io.swarm4j.model.SwarmException}.
 */
@NullMarked
package io.swarm4j.model;

import org.jspecify.annotations.NullMarked;
