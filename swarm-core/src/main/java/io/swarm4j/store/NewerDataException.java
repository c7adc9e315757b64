package io.swarm4j.store;

import java.util.Locale;

/** Stored data is whole, and of a version that only a newer release reads. */
public final class NewerDataException extends CorruptDataException {
  private static final long serialVersionUID = 1L;

  /** Says why, naming both versions. */
  public NewerDataException(String message, Throwable cause) {
    super(message, cause);
  }

  private NewerDataException(String message) {
    super(message);
  }

  /**
   * A file has another format.
   *
   * @param file names it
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

  /** The same with the file or directory that holds the data. */
  public NewerDataException in(Object place) {
    return new NewerDataException(place + ": " + getMessage(), this);
  }
}
