/**
 * Implements the API of scopes and their quotas. Start with {@link ScopesApi}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.internal.scopes;

import org.jspecify.annotations.NullMarked;
