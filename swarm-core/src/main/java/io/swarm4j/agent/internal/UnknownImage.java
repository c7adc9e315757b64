package io.swarm4j.agent.internal;

import io.swarm4j.agent.TaskFailure;
import io.swarm4j.model.Reason;
import java.util.List;

/** The rejection of a task by a node that cannot pull and has not registered its image. */
public final class UnknownImage {
  private UnknownImage() {}

  /** Names the image, and those that the node has. */
  public static TaskFailure failure(String image, List<String> registered) {
    String known = registered.isEmpty() ? "none" : String.join(", ", registered);
    String text = "no such image: " + image + " (registered: " + known + ")";
    return new TaskFailure(new Reason.Image(image, text), text);
  }
}
