/**
 * Contains the context on which the public API is implemented, and utilities that several modules
 * share. Start reading at {@link Host}.
 *
 * <p><strong>Not API.</strong> This package may change without notice.
 */
@NullMarked
package io.swarm4j.internal;

import org.jspecify.annotations.NullMarked;
