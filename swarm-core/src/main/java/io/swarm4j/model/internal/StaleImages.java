package io.swarm4j.model.internal;

import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskStatus;

/**
 * Writes and reads the warning that a task runs a possibly outdated local copy of its image,
 * because the pull has failed. The warning is appended to the task's status message, so that
 * managers of all versions store it.
 */
public final class StaleImages {
  /**
   * The prefix of the warning about an outdated image. A runtime reports a failed pull as a {@link
   * Reason.Image} whose detail starts with this text.
   */
  public static final String NOTE =
      "the image was not pulled, so the node's own copy runs, which may be older: ";

  private static final int MAX_NOTE_LENGTH = 400;

  private StaleImages() {}

  /**
   * Extracts the warning about an outdated image from a runtime's progress report. Returns an empty
   * string if the report contains no such warning.
   */
  public static String noteIn(Reason progress) {
    return progress instanceof Reason.Image image && image.detail().startsWith(NOTE)
        ? image.detail().substring(0, Math.min(image.detail().length(), MAX_NOTE_LENGTH))
        : "";
  }

  /**
   * Extracts the warning about an outdated image from a task's status message. Returns an empty
   * string if the message contains no such warning.
   */
  public static String noteOf(Task task) {
    String message = task.status().message();
    int start = message.indexOf(NOTE);
    return start < 0 ? "" : message.substring(start);
  }

  /**
   * Returns a copy of a task status with the warning about an outdated image appended to its
   * message. The status is returned unchanged if {@code note} is empty or the message already
   * contains such a warning.
   */
  public static TaskStatus noted(TaskStatus status, String note) {
    return note.isEmpty() || status.message().contains(NOTE)
        ? status
        : status.withMessage(status.message() + "; " + note);
  }
}
