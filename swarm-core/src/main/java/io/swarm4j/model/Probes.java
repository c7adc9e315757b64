package io.swarm4j.model;

import org.jspecify.annotations.Nullable;

/**
 * Separate startup, readiness and liveness checks for a task. See {@code docs/health.md} in the
 * manual.
 *
 * @param startup the check that tests whether the task has started, or null for none. The other
 *     checks wait for its first success
 * @param readiness the check that decides whether the task receives traffic, or null for none. A
 *     failure stops the traffic but not the task
 * @param liveness the check that tests whether the task still works, or null for none. A failure
 *     causes the task to be replaced
 */
public record Probes(
    @Nullable HealthCheck startup,
    @Nullable HealthCheck readiness,
    @Nullable HealthCheck liveness) {}
