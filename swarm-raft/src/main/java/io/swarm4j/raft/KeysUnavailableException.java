package io.swarm4j.raft;

import io.swarm4j.model.UnavailableException;

/** The data keys that a manager has missed could not be fetched; a later try may succeed. */
final class KeysUnavailableException extends UnavailableException {
  private static final long serialVersionUID = 1;

  KeysUnavailableException(RuntimeException cause) {
    super(String.valueOf(cause.getMessage()), cause);
  }
}
