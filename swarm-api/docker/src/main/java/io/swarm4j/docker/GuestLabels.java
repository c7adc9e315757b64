package io.swarm4j.docker;

import io.swarm4j.internal.Guests;
import io.swarm4j.model.GuestServices;
import io.swarm4j.model.TaskId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** How a node finds the containers of {@link Guests} on its engine. */
final class GuestLabels {
  private GuestLabels() {}

  /** The labels of the container that a task stands for. */
  static Map<String, String> of(String owner, TaskId task) {
    return Map.of(ContainerLabels.OWNER, owner, GuestServices.LABEL, task.toString());
  }

  /**
   * The task that a container stands for by its labels; null if it is none of these. That of a
   * service is none, whatever its spec or image says.
   */
  static @Nullable TaskId task(@Nullable Map<String, String> labels) {
    String text =
        labels == null || labels.containsKey(ContainerLabels.TASK)
            ? null
            : labels.get(GuestServices.LABEL);
    return text == null ? null : TaskId.parse(text);
  }
}
