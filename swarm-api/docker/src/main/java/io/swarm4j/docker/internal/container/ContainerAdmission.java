package io.swarm4j.docker.internal.container;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.docker.AdmissionPolicy;
import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;

/** Applies an {@link AdmissionPolicy} before a container is created. */
public final class ContainerAdmission {
  private ContainerAdmission() {}

  /** Throws if the policy objects to the privileges of a task. */
  public static void admit(AdmissionPolicy policy, TaskContext task) {
    Check check = Check.of("task.container");
    for (String objection : policy.objections(task)) {
      check.that(
          false,
          Fault.Code.UNSUPPORTED,
          "privileges",
          task.name(),
          "only privileges that the node's admission policy allows; " + objection);
    }
    check.orThrow();
  }
}
