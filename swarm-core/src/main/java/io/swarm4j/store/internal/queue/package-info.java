/**
 * The stored requests and calls that wait for a run of a job, and the order in which they start.
 * Start with {@link RequestQueue}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.store.internal.queue;

import org.jspecify.annotations.NullMarked;
