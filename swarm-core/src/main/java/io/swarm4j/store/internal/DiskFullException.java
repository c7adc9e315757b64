package io.swarm4j.store.internal;

import io.swarm4j.model.UnavailableException;

/** Reports that a replicated log has stopped on a full disk, and resumes when there is space. */
public final class DiskFullException extends UnavailableException {
  private static final long serialVersionUID = 1L;

  public DiskFullException(String message, Throwable cause) {
    super(message, cause);
  }
}
