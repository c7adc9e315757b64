/**
 * The change history of the state, stored as compact undo data for each commit. Start with {@link
 * io.swarm4j.store.internal.history.Chronicle}.
 */
@NullMarked
@Internal
package io.swarm4j.store.internal.history;

import io.swarm4j.model.Internal;
import org.jspecify.annotations.NullMarked;
