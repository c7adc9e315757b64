/**
 * Reads the history that is stored with the swarm's state, and converts it into readable entries.
 * Start reading at {@link HistoryApi}.
 *
 * <p><strong>Not API.</strong> This package may change without notice.
 */
@NullMarked
package io.swarm4j.internal.history;

import org.jspecify.annotations.NullMarked;
