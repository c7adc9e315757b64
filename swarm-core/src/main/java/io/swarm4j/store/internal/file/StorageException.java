package io.swarm4j.store.internal.file;

import io.swarm4j.model.UnavailableException;

/**
 * Thrown when storage cannot be used, because the disk is full, faulty or inaccessible, or the
 * directory is already in use.
 */
public class StorageException extends UnavailableException {
  private static final long serialVersionUID = 1L;

  public StorageException(String message) {
    super(message);
  }

  public StorageException(String message, Throwable cause) {
    super(message, cause);
  }
}
