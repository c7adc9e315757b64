/**
 * Tracks which node has each named local volume, and determines the node on which the tasks of a
 * slot should therefore run. This package is not part of the public API.
 *
 * <p>Start with {@link io.swarm4j.volume.internal.Home}.
 */
@NullMarked
package io.swarm4j.volume.internal;

import org.jspecify.annotations.NullMarked;
