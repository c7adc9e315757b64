/**
 * The metrics of a swarm, for any registry of Micrometer.
 *
 * <p>Start with {@link io.swarm4j.micrometer.SwarmMetrics}.
 */
@NullMarked
package io.swarm4j.micrometer;

import org.jspecify.annotations.NullMarked;
