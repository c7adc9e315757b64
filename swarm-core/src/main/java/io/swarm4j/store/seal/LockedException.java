package io.swarm4j.store.seal;

import io.swarm4j.model.UnavailableException;

/**
 * Thrown when a manager's data is locked, and the swarm's unlock key is missing or wrong. The
 * messages are the same as Docker's.
 */
public final class LockedException extends UnavailableException {
  private static final long serialVersionUID = 1L;

  private LockedException(String message) {
    super(message);
  }

  /** Creates the exception for the case that no unlock key was provided. */
  public static LockedException keyNeeded() {
    return new LockedException(
        "Swarm is encrypted and needs to be unlocked before it can be used. Please use \"docker"
            + " swarm unlock\" to unlock it.");
  }

  /** Returns the failure of an attempt to unlock the swarm with a wrong key. */
  public static LockedException wrongKey() {
    return new LockedException("swarm could not be unlocked: invalid key provided");
  }
}
