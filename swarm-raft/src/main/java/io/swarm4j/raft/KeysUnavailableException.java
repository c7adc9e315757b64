package io.swarm4j.raft;

import io.swarm4j.model.UnavailableException;

/** Thrown when a manager cannot fetch the data keys that it is missing. A retry may succeed. */
final class KeysUnavailableException extends UnavailableException {
  private static final long serialVersionUID = 1;

  KeysUnavailableException(RuntimeException cause) {
    super(String.valueOf(cause.getMessage()), cause);
  }
}
