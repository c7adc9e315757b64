/**
 * Describes the moves of tasks for displays.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.event.internal;

import org.jspecify.annotations.NullMarked;
