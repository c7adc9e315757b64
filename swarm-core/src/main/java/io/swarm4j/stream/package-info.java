/**
 * The types with which an application reads the logs of tasks, and restricts access to tasks.
 *
 * <p>Start with {@link io.swarm4j.stream.LogQuery} and {@link io.swarm4j.stream.AccessPolicy}.
 */
@NullMarked
package io.swarm4j.stream;

import org.jspecify.annotations.NullMarked;
