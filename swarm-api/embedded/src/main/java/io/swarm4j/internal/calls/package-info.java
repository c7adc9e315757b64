/**
 * Decides how a user's call waits, takes its turn and receives its result. Start with {@link
 * Waiting} and {@link CallbackExecutor}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.internal.calls;

import org.jspecify.annotations.NullMarked;
