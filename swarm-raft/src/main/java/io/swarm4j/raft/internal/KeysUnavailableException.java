package io.swarm4j.raft.internal;

import io.swarm4j.model.UnavailableException;

/** Thrown when a manager cannot fetch the data keys that it is missing. A retry may succeed. */
final class KeysUnavailableException extends UnavailableException {
  private static final long serialVersionUID = 1;

  private final boolean retired;

  KeysUnavailableException(RuntimeException cause) {
    super(String.valueOf(cause.getMessage()), cause);
    this.retired = false;
  }

  KeysUnavailableException(int retiredKey) {
    super("the leader has deleted data key " + retiredKey + " after a rotation");
    this.retired = true;
  }

  /** Returns whether the leader has only newer keys, so that the manager needs a newer snapshot. */
  boolean isRetired() {
    return retired;
  }
}
