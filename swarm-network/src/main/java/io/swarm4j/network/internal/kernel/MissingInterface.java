package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.ServiceId;

/**
 * A published port that is not open on a node because it is bound to an interface that the node
 * does not have.
 *
 * @param service the service that publishes the port
 * @param name the name of the missing interface
 * @param port the published port number
 */
public record MissingInterface(ServiceId service, String name, int port) {}
