package io.swarm4j.os.internal;

import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/**
 * Describes file system errors in plain words. Many NIO exceptions have only a path as their
 * message, and convey the cause through their class.
 *
 * @since 0.2.0
 */
public final class FileErrors {
  private FileErrors() {}

  /**
   * Returns the reason for a failure, for use after a colon in an error message.
   *
   * @param file the file that the message already names, and that the reason therefore does not
   *     repeat
   */
  public static String reason(Throwable failure, Object file) {
    if (!(failure instanceof FileSystemException refused)) {
      String message = failure.getMessage();
      return message == null ? failure.toString() : message;
    }
    String reason = reason(refused);
    String other = refused.getFile();
    return other == null || other.equals(file.toString()) ? reason : other + ": " + reason;
  }

  private static String reason(FileSystemException refused) {
    if (refused instanceof NoSuchFileException) {
      return "there is no such file or folder";
    } else if (refused instanceof AccessDeniedException) {
      return "permission denied";
    } else if (refused instanceof FileAlreadyExistsException) {
      return "a file with this name exists";
    }
    @Nullable String reason = refused.getReason();
    return reason == null ? refused.getClass().getSimpleName() : reason;
  }
}
