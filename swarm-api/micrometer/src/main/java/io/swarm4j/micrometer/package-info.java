/**
 * Publishes the metrics of a swarm to any Micrometer registry.
 *
 * <p>Start with {@link io.swarm4j.micrometer.SwarmMetrics}.
 */
@NullMarked
package io.swarm4j.micrometer;

import org.jspecify.annotations.NullMarked;
