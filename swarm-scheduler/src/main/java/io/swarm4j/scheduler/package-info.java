/**
 * Chooses a node for each task, and explains why a task cannot be placed. Decisions are
 * deterministic.
 *
 * <p>Applications usually only read an {@link io.swarm4j.scheduler.Explanation}. To change how
 * tasks are placed, start with {@link io.swarm4j.scheduler.PlacementOptions}. To read the
 * implementation, start with {@link io.swarm4j.scheduler.Scheduler}.
 */
@NullMarked
package io.swarm4j.scheduler;

import org.jspecify.annotations.NullMarked;
