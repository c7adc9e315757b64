/**
 * <strong>Not API.</strong> Injects faults, such as partitions, latency and node failures, into an
 * embedded swarm that runs real tasks.
 *
 * <p>Each active fault adds rules to a shared table. Traffic relays, agent connections and manager
 * logs consult that table. Start with {@link io.swarm4j.internal.faults.FaultInjection}.
 */
@NullMarked
package io.swarm4j.internal.faults;

import org.jspecify.annotations.NullMarked;
