/**
 * Writes the requests of jobs, and starts the runs of requests and calls on the leader. Start with
 * {@link RequestStarter} and {@link CallQueue}. The order of the requests is in {@code
 * store.internal.queue}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.internal.queue;

import org.jspecify.annotations.NullMarked;
