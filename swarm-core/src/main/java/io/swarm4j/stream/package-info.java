/**
 * Gives users access to running tasks through a manager. It reads the logs of many tasks as one
 * stream, runs commands in tasks, and attaches to them.
 *
 * <p>Start with {@link io.swarm4j.stream.LogQuery} to read logs, and with {@link
 * io.swarm4j.stream.AccessPolicy} to restrict commands.
 */
@NullMarked
package io.swarm4j.stream;

import org.jspecify.annotations.NullMarked;
