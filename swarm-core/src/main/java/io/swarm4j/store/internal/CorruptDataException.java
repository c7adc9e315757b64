package io.swarm4j.store.internal;

import io.swarm4j.model.SwarmException;

/**
 * Thrown when stored data cannot be read because it is damaged, was not written by this swarm, or
 * has an unsupported version.
 */
public class CorruptDataException extends SwarmException {
  private static final long serialVersionUID = 1L;

  public CorruptDataException(String message) {
    super(message);
  }

  public CorruptDataException(String message, Throwable cause) {
    super(message, cause);
  }
}
