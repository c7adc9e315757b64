/**
 * Forms one swarm from members that all have the same configuration. <strong>This package is not
 * public API.</strong>
 *
 * <p>The node process and the simulator run the same protocol, and differ only in their transport,
 * disk and time. Start with {@link io.swarm4j.formation.internal.Formation}.
 */
@NullMarked
package io.swarm4j.formation.internal;

import org.jspecify.annotations.NullMarked;
