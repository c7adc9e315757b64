package io.swarm4j.store.internal;

import java.util.Locale;

/**
 * Thrown when stored data is intact, but has a version that only a newer release can read.
 *
 * @since 0.2.0
 */
public final class NewerDataException extends CorruptDataException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception with a message that should name both the stored and the supported version.
   */
  public NewerDataException(String message, Throwable cause) {
    super(message, cause);
  }

  private NewerDataException(String message) {
    super(message);
  }

  /**
   * Creates an exception for a file whose format version is not supported.
   *
   * @param file the name of the file, for the message
   * @param found the format version of the file
   * @param known the format version that this release reads
   */
  public static NewerDataException format(String file, int found, int known) {
    return new NewerDataException(
        String.format(
            Locale.ROOT,
            "%s has format version %d, and this release reads version %d: use a newer release",
            file,
            found,
            known));
  }

  /**
   * Returns a copy of this exception whose message starts with the file or directory that contains
   * the data.
   */
  public NewerDataException in(Object place) {
    return new NewerDataException(place + ": " + getMessage(), this);
  }
}
