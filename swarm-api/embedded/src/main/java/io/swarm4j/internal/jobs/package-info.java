/**
 * Implements the API of jobs and workers on the caller's side. Start with {@link JobsApi}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.internal.jobs;

import org.jspecify.annotations.NullMarked;
