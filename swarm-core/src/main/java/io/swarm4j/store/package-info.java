/**
 * The one place where state lives: views, transactions, changes, and the log that orders them.
 *
 * <p>Programs need only {@link io.swarm4j.store.View}, the snapshot that {@code Swarm.view()}
 * returns.
 */
@NullMarked
package io.swarm4j.store;

import org.jspecify.annotations.NullMarked;
