package io.swarm4j.engine.internal;

import io.swarm4j.engine.http.Response;

/** Keeps what a client sends until a command reads it. */
public interface WaitingInput extends Response.Incoming {
  /** The bytes that wait. */
  int available();
}
