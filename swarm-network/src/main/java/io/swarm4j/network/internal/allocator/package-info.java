/**
 * The leader's allocator, which assigns subnets to networks, published ports and virtual addresses
 * to services, and addresses to tasks.
 *
 * <p>Start reading at {@link io.swarm4j.network.internal.allocator.Allocator}.
 */
@NullMarked
package io.swarm4j.network.internal.allocator;

import org.jspecify.annotations.NullMarked;
