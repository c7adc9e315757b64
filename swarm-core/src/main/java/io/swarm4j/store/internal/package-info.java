/**
 * The store that holds the swarm's state, with its tables, its transactions and the log that orders
 * them. Start with {@link Store}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.store.internal;

import org.jspecify.annotations.NullMarked;
