package io.swarm4j.store.internal;

/**
 * Marks an exception that aborts a request only so that the request can be prepared and submitted
 * again.
 *
 * <p>The leader normally reports a failure only after the state that caused the failure has been
 * committed. An exception with this marker is reported immediately, because the user never sees it.
 */
public interface Provisional {}
