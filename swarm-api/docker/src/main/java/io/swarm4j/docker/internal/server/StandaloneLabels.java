package io.swarm4j.docker.internal.server;

import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.internal.services.Guests;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.GuestServices;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds and reads the labels by which a node finds the standalone containers of {@link Guests} on
 * its engine.
 */
final class StandaloneLabels {
  private StandaloneLabels() {}

  /**
   * Returns the labels for a standalone container, such as one started with {@code docker run}. The
   * swarm tracks such a container through a placeholder task, whose id is stored in the labels.
   */
  static Map<String, String> of(String owner, TaskId task) {
    return Map.of(ContainerLabels.OWNER, owner, GuestServices.LABEL, task.toString());
  }

  /**
   * Returns the task that represents a standalone container with these labels, or null for any
   * other container. A service's container never counts as standalone, even if its spec or image
   * sets the label.
   */
  static @Nullable TaskId task(@Nullable Map<String, String> labels) {
    String text =
        labels == null || labels.containsKey(ContainerLabels.TASK)
            ? null
            : labels.get(GuestServices.LABEL);
    return text == null ? null : TaskId.parse(text);
  }
}
