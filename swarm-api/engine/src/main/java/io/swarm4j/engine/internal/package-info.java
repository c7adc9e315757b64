/**
 * <strong>Not API.</strong> Provides the infrastructure that all routes of the Engine API share:
 * routing, access to the swarm, filters and error responses.
 *
 * <p>Start with {@link io.swarm4j.engine.internal.Endpoint}.
 */
@NullMarked
package io.swarm4j.engine.internal;

import org.jspecify.annotations.NullMarked;
