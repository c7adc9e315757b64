/**
 * Allocates the addresses within the subnets of networks. Start with {@link AddressPool}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.network.internal.ipam;

import org.jspecify.annotations.NullMarked;
