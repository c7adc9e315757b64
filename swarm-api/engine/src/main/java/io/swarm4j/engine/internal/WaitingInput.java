package io.swarm4j.engine.internal;

import io.swarm4j.engine.internal.http.Response;

/**
 * The input of a hijacked connection, which buffers the client's bytes until a command reads them.
 */
public interface WaitingInput extends Response.Incoming {
  /** Returns the number of buffered bytes that have not been read yet. */
  int available();
}
