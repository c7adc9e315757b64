/**
 * <strong>Not API.</strong> Implements the Engine API routes that the swarm serves. Each class with
 * an {@code addTo} method registers the routes for one kind of resource.
 *
 * <p>Start with {@link io.swarm4j.engine.internal.routes.ServiceRoutes}.
 */
@NullMarked
package io.swarm4j.engine.internal.routes;

import org.jspecify.annotations.NullMarked;
