/**
 * The types through which an application reads the swarm's state and follows its changes.
 *
 * <p>Start with {@link io.swarm4j.store.View}, the snapshot that {@code Swarm.view()} returns.
 */
@NullMarked
package io.swarm4j.store;

import org.jspecify.annotations.NullMarked;
