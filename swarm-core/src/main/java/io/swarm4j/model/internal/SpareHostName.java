package io.swarm4j.model.internal;

import io.swarm4j.model.TaskId;

/**
 * Derives the host name that a container gets if its default host name is the name of another
 * service. Runtimes and name servers share this class so that they agree on the name.
 */
public final class SpareHostName {
  private static final int ID_LENGTH = 12;

  private SpareHostName() {}

  /** Returns the name of the service, followed by a hyphen and the beginning of the task's id. */
  public static String of(String service, TaskId task) {
    return ContainerHostName.of(service + "-" + task.toString().substring(0, ID_LENGTH), false);
  }
}
