package io.swarm4j.agent.internal;

import io.swarm4j.agent.TaskFailure;
import io.swarm4j.model.Reason;
import java.util.List;

/**
 * Builds the failure for a task whose image is not registered with a runtime that cannot pull
 * images.
 */
public final class UnknownImage {
  private UnknownImage() {}

  /** Returns a failure that names the missing image and lists the registered images. */
  public static TaskFailure failure(String image, List<String> registered) {
    String known = registered.isEmpty() ? "none" : String.join(", ", registered);
    String text =
        "no such image: "
            + image
            + " (registered: "
            + known
            + "); register Java code or a Program for it, add a stand-in, or leave the service out."
            + " Swarm.builder().standIns(stack) adds the stand-ins for common databases and brokers."
            + " To run it as a container, call Swarm.builder().docker() and add the artifact swarm-docker";
    return new TaskFailure(new Reason.Image(image, text), text);
  }
}
