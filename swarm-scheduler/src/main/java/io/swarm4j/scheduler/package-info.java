/**
 * Explains why a task cannot be placed, and lets an application change how tasks are placed.
 *
 * <p>Applications usually only read an {@link io.swarm4j.scheduler.Explanation}. To change the
 * placement, start with {@link io.swarm4j.scheduler.PlacementOptions}.
 */
@NullMarked
package io.swarm4j.scheduler;

import org.jspecify.annotations.NullMarked;
