package io.swarm4j.docker.internal.container;

import io.swarm4j.agent.TaskContext;

/**
 * Builds the names of task containers. As in Docker, a name has the form {@code <service>.<slot or
 * node>.<task id>}. In a named scope, it has the prefix {@code <scope>_}.
 */
public final class ContainerNames {
  private ContainerNames() {}

  public static String of(TaskContext context) {
    String scope = context.task().scope();
    return (scope.isEmpty() ? "" : scope + "_")
        + context.service().name()
        + "."
        + context.task().slot()
        + "."
        + context.task().id();
  }

  /** Removes the leading slash from a container name that the engine has returned. */
  public static String shown(String told) {
    return told.startsWith("/") ? told.substring(1) : told;
  }
}
