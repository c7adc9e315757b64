package io.swarm4j.store.internal;

/**
 * Marks an exception that aborts a request only so that the request can be prepared and submitted
 * again. Such an exception never reaches the caller, so the leader reports it without waiting for
 * the state that caused it to be committed.
 */
public interface Provisional {}
