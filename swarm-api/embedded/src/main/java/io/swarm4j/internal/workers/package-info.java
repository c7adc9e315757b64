/**
 * Implements the workers that applications declare in code, including their specs, their execution
 * on nodes, and their management by the leader. Start reading at {@link DeclaredServices}.
 *
 * <p><strong>Not API.</strong> This package may change without notice.
 */
@NullMarked
package io.swarm4j.internal.workers;

import org.jspecify.annotations.NullMarked;
