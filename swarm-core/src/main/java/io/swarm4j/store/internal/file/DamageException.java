package io.swarm4j.store.internal.file;

import io.swarm4j.store.internal.CorruptDataException;

/**
 * Reports damage in a log file. Recovery catches this exception and decides whether to fail or to
 * salvage the log.
 */
final class DamageException extends CorruptDataException {
  private static final long serialVersionUID = 1L;

  DamageException(String message) {
    super(message);
  }

  DamageException(String file, long offset, String found) {
    this(file + " is damaged at byte " + offset + ": " + found);
  }
}
