/**
 * What users exchange with running tasks from a manager: the output of many tasks read as one,
 * commands run beside a task.
 *
 * <p>Start with {@link io.swarm4j.stream.LogQuery} to read logs, and with {@link
 * io.swarm4j.stream.AccessPolicy} to restrict commands.
 */
@NullMarked
package io.swarm4j.stream;

import org.jspecify.annotations.NullMarked;
