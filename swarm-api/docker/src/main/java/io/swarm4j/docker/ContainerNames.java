package io.swarm4j.docker;

import io.swarm4j.agent.TaskContext;

/**
 * Names of containers, {@code <service>.<slot or node>.<task id>} as in Docker. In a named scope
 * they begin with {@code <scope>_}.
 */
final class ContainerNames {
  private ContainerNames() {}

  static String of(TaskContext context) {
    String scope = context.task().scope();
    return (scope.isEmpty() ? "" : scope + "_")
        + context.service().name()
        + "."
        + context.task().slot()
        + "."
        + context.task().id();
  }

  /** A name as the engine tells it, without the slash before it. */
  static String shown(String told) {
    return told.startsWith("/") ? told.substring(1) : told;
  }
}
