/**
 * Subnets, and the addresses in them: who holds which, and which is next.
 *
 * <p>Programs need only {@link io.swarm4j.network.ipam.PoolUsage}, which {@code Networks.usage}
 * returns.
 */
@NullMarked
package io.swarm4j.network.ipam;

import org.jspecify.annotations.NullMarked;
