package io.swarm4j.engine.internal.json;

import io.swarm4j.model.Task;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.Sha256;
import java.util.HexFormat;

/**
 * Derives stable Docker-style ids for containers and images whose runtime provides none, by hashing
 * the task id or the image reference.
 */
public final class Digests {
  private Digests() {}

  /**
   * Returns the container id that clients see for a task, or an empty string if the task has no
   * container.
   *
   * <p>Some runtimes use the task id as the container id. A client could then not tell whether an
   * id means the task or the container, so this method returns a 64-digit hash of the id instead.
   */
  public static String containerId(Task task) {
    TaskStatus.ContainerStatus container = task.status().container();
    if (container == null) {
      return "";
    }
    return container.id().equals(task.id().toString())
        ? digest("container " + container.id())
        : container.id();
  }

  /**
   * Returns whether the task's {@link #containerId} starts with the given text. The hash is
   * computed only if the text is hexadecimal.
   */
  public static boolean containerIdStartsWith(Task task, String text) {
    TaskStatus.ContainerStatus container = task.status().container();
    if (container == null) {
      return false;
    }
    return container.id().equals(task.id().toString())
        ? isHex(text) && containerId(task).startsWith(text)
        : container.id().startsWith(text);
  }

  private static boolean isHex(String text) {
    return text.chars().allMatch(HexFormat::isHexDigit);
  }

  /**
   * Returns a synthetic image id, which is {@code sha256:} followed by the hash of the image
   * reference.
   */
  public static String imageId(String reference) {
    return "sha256:" + digest(reference);
  }

  private static String digest(String text) {
    return HexFormat.of().formatHex(Sha256.of(text));
  }
}
