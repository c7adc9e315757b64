/**
 * The store that holds the swarm's state, with its views, transactions, changes, and the log that
 * orders them. To understand the implementation, start with {@link io.swarm4j.store.Store}.
 *
 * <p>Applications need only {@link io.swarm4j.store.View}, the snapshot that {@code Swarm.view()}
 * returns.
 */
@NullMarked
package io.swarm4j.store;

import org.jspecify.annotations.NullMarked;
