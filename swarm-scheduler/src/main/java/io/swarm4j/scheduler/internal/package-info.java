/**
 * Chooses a node for each task. Decisions are deterministic. Start with {@link Scheduler}, and then
 * read {@link PlacementEngine}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.scheduler.internal;

import org.jspecify.annotations.NullMarked;
