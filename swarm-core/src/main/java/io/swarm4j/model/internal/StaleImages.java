package io.swarm4j.model.internal;

import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskStatus;

/**
 * Writes and reads the note that a task runs its node's own copy of an image because the pull has
 * failed. The note is part of the status message, so managers of all versions store it.
 */
public final class StaleImages {
  /** Begins the detail of the {@link Reason.Image} with which a runtime reports the failed pull. */
  public static final String NOTE =
      "the image was not pulled, so the node's own copy runs, which may be older: ";

  private static final int MAX_NOTE_LENGTH = 400;

  private StaleImages() {}

  /** Returns the note in a runtime's report of progress, or an empty string if it has none. */
  public static String noteIn(Reason progress) {
    return progress instanceof Reason.Image image && image.detail().startsWith(NOTE)
        ? image.detail().substring(0, Math.min(image.detail().length(), MAX_NOTE_LENGTH))
        : "";
  }

  /** Returns the note in the status of a task, or an empty string if it has none. */
  public static String noteOf(Task task) {
    String message = task.status().message();
    int start = message.indexOf(NOTE);
    return start < 0 ? "" : message.substring(start);
  }

  /** Returns a status whose message ends with a note. An empty note changes nothing. */
  public static TaskStatus noted(TaskStatus status, String note) {
    return note.isEmpty() || status.message().contains(NOTE)
        ? status
        : status.withMessage(status.message() + "; " + note);
  }
}
