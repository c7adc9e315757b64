/**
 * Lists the leader's reconcilers, and removes the objects whose stack, scope or owner is gone.
 * Start with {@link Components}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.internal.leader;

import org.jspecify.annotations.NullMarked;
