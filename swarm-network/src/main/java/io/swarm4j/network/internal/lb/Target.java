package io.swarm4j.network.internal.lb;

/**
 * Pairs a backend of one frontend with that backend's connection counts. The counts are shared by
 * all frontends that use a backend with the same id.
 */
record Target(Backend backend, BackendState state) {}
