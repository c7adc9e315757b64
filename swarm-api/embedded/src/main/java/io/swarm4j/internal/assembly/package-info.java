/**
 * <strong>Not API.</strong> Wires managers and agents together, for the embedded swarm, the node
 * and the simulator.
 */
@NullMarked
package io.swarm4j.internal.assembly;

import org.jspecify.annotations.NullMarked;
