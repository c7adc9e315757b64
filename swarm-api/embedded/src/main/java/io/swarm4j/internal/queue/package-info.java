/**
 * Stores the requests and calls of jobs, and starts their runs on the leader. Start with {@link
 * RequestStarter} and {@link CallQueue}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.internal.queue;

import org.jspecify.annotations.NullMarked;
