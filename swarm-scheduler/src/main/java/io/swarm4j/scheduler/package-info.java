/**
 * The choice of a node for each task, as pure functions that explain themselves.
 *
 * <p>Programs read an {@link io.swarm4j.scheduler.Explanation}. To change how tasks are placed,
 * start with {@link io.swarm4j.scheduler.PlacementOptions}.
 */
@NullMarked
package io.swarm4j.scheduler;

import org.jspecify.annotations.NullMarked;
