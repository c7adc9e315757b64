/**
 * The change history of the state, stored as compact undo data for each commit. Start with {@link
 * io.swarm4j.store.internal.history.Chronicle}.
 */
@NullMarked
package io.swarm4j.store.internal.history;

import org.jspecify.annotations.NullMarked;
