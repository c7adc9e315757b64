package io.swarm4j.network.internal;

/**
 * The connections of one backend of a balancer.
 *
 * @param open being connected or open
 * @param accepted those that it has accepted since the counts were last taken
 */
public record BackendConnections(String backend, int open, long accepted) {}
