/**
 * <strong>Not API.</strong> What all routes of the Engine API share: routing, access to the swarm,
 * filters and errors.
 */
@NullMarked
package io.swarm4j.engine.internal;

import org.jspecify.annotations.NullMarked;
