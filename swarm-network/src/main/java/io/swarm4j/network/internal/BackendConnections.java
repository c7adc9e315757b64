package io.swarm4j.network.internal;

/**
 * The connection counts of one backend of a balancer.
 *
 * @param open the number of connections that are open or being established
 * @param accepted the number of connections that the backend has accepted since the counts were
 *     last collected
 */
public record BackendConnections(String backend, int open, long accepted) {}
