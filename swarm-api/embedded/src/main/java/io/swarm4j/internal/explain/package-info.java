/**
 * Explains the status of services, tasks, nodes and volumes, and what keeps them from their desired
 * state. Start reading at {@link Convergences}.
 *
 * <p><strong>Not API.</strong> This package may change without notice.
 */
@NullMarked
package io.swarm4j.internal.explain;

import org.jspecify.annotations.NullMarked;
