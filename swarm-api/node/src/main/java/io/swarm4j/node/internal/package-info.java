/**
 * <strong>Not API.</strong> The lifecycle of a node process: its settings, its data directory, and
 * what it runs as a worker and as a manager.
 */
@NullMarked
package io.swarm4j.node.internal;

import org.jspecify.annotations.NullMarked;
