package io.swarm4j.engine.internal;

import io.swarm4j.model.SwarmException;

/** An error response of the Engine API, with its HTTP status. */
public final class ApiException extends SwarmException {
  private static final long serialVersionUID = 1L;

  private final int status;

  public ApiException(int status, String message) {
    super(message);
    this.status = status;
  }

  int status() {
    return status;
  }
}
