package io.swarm4j.network.lb;

/**
 * A backend as one frontend configures it, together with the connection counts that all frontends
 * share.
 */
record Target(Backend backend, BackendState state) {}
