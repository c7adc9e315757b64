/**
 * The allocation of published ports to services, and the detection of port conflicts.
 *
 * <p>Start reading at {@link io.swarm4j.network.internal.ports.PortAllocator}.
 */
@NullMarked
package io.swarm4j.network.internal.ports;

import org.jspecify.annotations.NullMarked;
