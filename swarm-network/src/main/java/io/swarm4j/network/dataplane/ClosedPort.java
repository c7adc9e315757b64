package io.swarm4j.network.dataplane;

import java.net.InetSocketAddress;

/**
 * A port of a service that the data plane could not open.
 *
 * @param service the name of the service
 * @param node the host name of the node that has the address; empty if the address does not
 *     identify one node
 * @param address the address at which the port should be open
 * @param cause the reason for the failure, usually the operating system's error message
 * @param scope the scope of the service; empty for the default scope
 * @since 0.2.0
 */
public record ClosedPort(
    String service, String node, InetSocketAddress address, String cause, String scope) {}
