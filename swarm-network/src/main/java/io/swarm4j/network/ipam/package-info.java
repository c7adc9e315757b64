/**
 * IP address management: the allocation of subnets to networks, and of addresses within these
 * subnets.
 *
 * <p>Start reading at {@link io.swarm4j.network.ipam.AddressPool} and {@link
 * io.swarm4j.network.ipam.SubnetAllocator}. Applications need only {@link
 * io.swarm4j.network.ipam.PoolUsage}, which {@code Networks.usage} returns.
 */
@NullMarked
package io.swarm4j.network.ipam;

import org.jspecify.annotations.NullMarked;
