package io.swarm4j.agent.internal.protocol;

import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.model.Network;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A task that the leader assigns to a node, together with everything that the node needs to bring
 * the task to its desired state. The assignment is immutable and self-contained, so the agent needs
 * no copy of the swarm's state and receives only the secrets of its own tasks.
 *
 * @param task the task, including its desired state
 * @param service the service spec that the task runs
 * @param name the task's display name, such as {@code web.4}
 * @param files the secrets and configs that the task may read
 * @param networks the task's networks, or an empty list if the manager does not send them
 * @param scope the id of the task's scope, or null for the default scope
 * @param checksImage whether the node must check the task's access to its image. If true, the task
 *     may run a private image that the node has pulled only if the task's own scope has also pulled
 *     that image
 * @param volumes the encoded conditions on local volumes that the node checks before the task
 *     starts, or null if there are none
 */
public record Assignment(
    Task task,
    ServiceSpec service,
    String name,
    List<TaskFile> files,
    List<Network> networks,
    @Nullable ScopeId scope,
    boolean checksImage,
    @Nullable Payload volumes) {
  public Assignment {
    files = List.copyOf(files);
    networks = networks == null ? List.of() : List.copyOf(networks);
  }
}
