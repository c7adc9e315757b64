/**
 * Limits the connections and memory that the clients of the Engine API can use on a manager. Start
 * with {@code ClientBudget}.
 */
@NullMarked
package io.swarm4j.engine.internal.budget;

import org.jspecify.annotations.NullMarked;
