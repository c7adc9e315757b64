/**
 * Provides a read-only web page that shows the nodes, services and tasks of a swarm live.
 *
 * <p>Start with {@link io.swarm4j.engine.internal.dashboard.Dashboard}.
 */
@NullMarked
package io.swarm4j.engine.internal.dashboard;

import org.jspecify.annotations.NullMarked;
