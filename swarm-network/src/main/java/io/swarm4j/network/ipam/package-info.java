/**
 * The reports on subnets and addresses. {@code Networks.usage} returns a {@link
 * io.swarm4j.network.ipam.PoolUsage}.
 */
@NullMarked
package io.swarm4j.network.ipam;

import org.jspecify.annotations.NullMarked;
