/**
 * Serves the monitor port of a node, with its health, its metrics and its live page.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.engine.internal.monitor;

import org.jspecify.annotations.NullMarked;
