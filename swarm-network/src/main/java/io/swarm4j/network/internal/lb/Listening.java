package io.swarm4j.network.internal.lb;

import java.net.InetSocketAddress;

/**
 * An address on which the balancer is listening.
 *
 * @param frontend the id of the frontend that the address belongs to
 * @param requested the address as the frontend specifies it
 * @param actual the address that was bound, which differs if port 0 was requested
 */
public record Listening(String frontend, InetSocketAddress requested, InetSocketAddress actual) {}
