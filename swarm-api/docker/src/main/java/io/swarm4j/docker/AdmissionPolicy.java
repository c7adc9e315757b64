package io.swarm4j.docker;

import io.swarm4j.agent.TaskContext;
import java.util.List;

/**
 * Decides whether a node runs a task that requests more privileges than an ordinary container has.
 * Set a policy with {@link DockerRuntime.Builder#admission}.
 */
@FunctionalInterface
public interface AdmissionPolicy {

  /**
   * Returns the reasons why the task must not run on this node, or an empty list to admit the task.
   * This method must not block.
   */
  List<String> objections(TaskContext task);

  /**
   * The default policy. It allows added capabilities, as Docker does, and rejects privileged mode
   * and host devices. A tenant's task may not choose a runtime, or join a namespace of the host or
   * of a foreign container, through its {@link io.swarm4j.model.EngineOptions}.
   */
  AdmissionPolicy STANDARD = new StandardAdmission();

  /**
   * A policy that admits every task. With this policy, any user who may create services can gain
   * full control of the node.
   */
  AdmissionPolicy ALL = _ -> List.of();
}
