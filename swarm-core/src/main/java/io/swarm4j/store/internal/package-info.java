/**
 * Helpers for the stored state that several modules share, such as size limits, revision epochs and
 * redaction of task errors. Start with {@link io.swarm4j.store.internal.StoredKind}. This package
 * is not part of the public API.
 */
@NullMarked
package io.swarm4j.store.internal;

import org.jspecify.annotations.NullMarked;
