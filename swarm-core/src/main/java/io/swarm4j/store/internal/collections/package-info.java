/**
 * The persistent maps and sets whose structure the views of the state share. Start with {@link
 * PersistentMap}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.store.internal.collections;

import org.jspecify.annotations.NullMarked;
