package io.swarm4j.store.internal;

/**
 * Marks an exception with which a request ends only to be prepared and submitted again. No caller
 * sees it, so the leader does not wait until the state that it was thrown on is confirmed.
 */
public interface Provisional {}
