/**
 * The networking of a swarm. The subpackages allocate addresses and ports, resolve names, balance
 * connections, and implement the two data planes.
 *
 * <p>This package holds the lookups that they share, in {@link io.swarm4j.network.NetworkLookup}.
 * To learn the module, start at {@link io.swarm4j.network.allocator.Allocator} and {@link
 * io.swarm4j.network.dataplane.UserSpacePlane}.
 */
@NullMarked
package io.swarm4j.network;

import org.jspecify.annotations.NullMarked;
