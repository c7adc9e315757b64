/**
 * Implements the API of jobs, their calls and their enqueued requests. Start reading at {@link
 * JobsApi}. The package {@code io.swarm4j.orchestrator} creates the tasks of a run.
 *
 * <p><strong>Not API.</strong> This package may change without notice.
 */
@NullMarked
package io.swarm4j.internal.jobs;

import org.jspecify.annotations.NullMarked;
