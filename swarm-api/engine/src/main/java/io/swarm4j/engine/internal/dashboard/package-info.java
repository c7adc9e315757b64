/**
 * Provides a read-only web page that shows the nodes, services and tasks of a swarm live.
 *
 * <p>Start with {@link io.swarm4j.engine.internal.dashboard.Dashboard}.
 */
@Experimental
@NullMarked
package io.swarm4j.engine.internal.dashboard;

import io.swarm4j.model.Experimental;
import org.jspecify.annotations.NullMarked;
