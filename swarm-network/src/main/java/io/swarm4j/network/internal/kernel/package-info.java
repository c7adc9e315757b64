/**
 * The data plane for a Linux node whose tasks have their own network namespaces. Bridges and VXLAN
 * devices carry the overlay networks, and nftables balances the connections.
 *
 * <p>Start reading at {@link KernelPlane}, which applies a complete desired state given as a {@link
 * KernelConfig}. {@link KernelNode} computes that configuration from the swarm's state. Everything
 * that the plane creates has {@code swarm4j} in its name, or the prefix {@code s4j} where names
 * must be short. Devices and tables of other programs are left alone.
 *
 * <p>Load balancing uses flat nftables maps with one element per slot, so the cost of an update is
 * proportional to the change. {@code NatTable} describes the layout of the maps.
 *
 * <p>Applications do not need this package, because a swarm sets up its data plane automatically.
 */
@NullMarked
package io.swarm4j.network.internal.kernel;

import org.jspecify.annotations.NullMarked;
