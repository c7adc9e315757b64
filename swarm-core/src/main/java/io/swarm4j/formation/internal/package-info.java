/**
 * <strong>Not API.</strong> Forms one swarm from members that all have the same configuration. The
 * node and the simulator run the same protocol, and differ in transport, disk and time.
 */
@NullMarked
package io.swarm4j.formation.internal;

import org.jspecify.annotations.NullMarked;
