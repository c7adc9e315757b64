package io.swarm4j.agent.protocol;

import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.model.Network;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SinceLevel;
import io.swarm4j.model.Task;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A task that a node shall bring to its desired state, with just what it needs for that.
 *
 * @param task the task
 * @param service the spec that it runs
 * @param name name as users see it, such as {@code web.4}
 * @param files the secrets and configs that it may read
 * @param networks the networks that it is on; none from managers that do not tell them
 * @param scope identity of the task's scope; null for the default scope
 * @param checksImage whether the task may run an image that the node has pulled only if its own
 *     scope has pulled that image, too
 */
public record Assignment(
    Task task,
    ServiceSpec service,
    String name,
    List<TaskFile> files,
    List<Network> networks,
    @SinceLevel(3) @Nullable ScopeId scope,
    @SinceLevel(5) boolean checksImage) {
  public Assignment {
    files = List.copyOf(files);
    networks = networks == null ? List.of() : List.copyOf(networks);
  }

  /** Creates an assignment whose task may run any image that its node has. */
  public Assignment(
      Task task,
      ServiceSpec service,
      String name,
      List<TaskFile> files,
      List<Network> networks,
      @Nullable ScopeId scope) {
    this(task, service, name, files, networks, scope, false);
  }

  /** One of the default scope. */
  public Assignment(
      Task task, ServiceSpec service, String name, List<TaskFile> files, List<Network> networks) {
    this(task, service, name, files, networks, null);
  }

  /**
   * Creates the assignment of a task in the default scope, without information about its networks.
   */
  public Assignment(Task task, ServiceSpec service, String name, List<TaskFile> files) {
    this(task, service, name, files, List.of());
  }
}
