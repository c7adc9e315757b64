/**
 * Gives users access to running tasks through a manager. It reads the logs of many tasks as one
 * stream, runs commands in tasks, and attaches to them. Start with {@link LogBroker} and {@link
 * TaskConsole}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.stream.internal;

import org.jspecify.annotations.NullMarked;
