/**
 * Opens the logs of tasks, commands in them and connections to them for a user. Start with {@link
 * TaskAccess}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.internal.streams;

import org.jspecify.annotations.NullMarked;
