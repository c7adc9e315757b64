package io.swarm4j.agent.internal;

import io.swarm4j.model.ClusterId;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.ServiceSpec;

/**
 * What a runtime must know to judge the other writers of a task's named volumes. The leader passes
 * the facts that only it knows as labels of the assigned spec.
 *
 * @param swarm the id of the task's swarm, or an empty string if the leader has not named it
 * @param required whether the service has the label {@link #LOCAL_DATA} with the value {@code
 *     requires}
 * @param declared whether the service has declared that its volumes have several writers
 */
public record VolumeSharing(String swarm, boolean required, boolean declared) {
  /** The service label whose value {@code true} declares that its volumes have several writers. */
  public static final String LABEL = "swarm4j.storage.multi-writer";

  /** The service label that says whether tasks require or only prefer their local data. */
  public static final String LOCAL_DATA = "swarm4j.moves.local-data";

  private static final String SWARM = "swarm4j.storage.swarm";

  /** Reads the labels of an assigned spec. */
  public static VolumeSharing of(ServiceSpec assigned) {
    return new VolumeSharing(
        assigned.labels().getOrDefault(SWARM, ""), isRequired(assigned), isDeclared(assigned));
  }

  public static boolean isDeclared(ServiceSpec spec) {
    return Boolean.parseBoolean(spec.labels().get(LABEL));
  }

  private static boolean isRequired(ServiceSpec spec) {
    return spec.labels().containsKey(LOCAL_DATA)
        && MovePolicy.orDefault(spec.labels()).localData() == MovePolicy.LocalData.REQUIRES;
  }

  /** Checks whether two specs of a service share their volumes in different ways. */
  public static boolean differ(ServiceSpec one, ServiceSpec other) {
    return isDeclared(one) != isDeclared(other) || isRequired(one) != isRequired(other);
  }

  /**
   * Returns the spec to assign to a task. A change of labels replaces no task, so both labels are
   * taken from the service's current spec.
   */
  public static ServiceSpec assigned(ServiceSpec ofTask, ServiceSpec current, ClusterId swarm) {
    if (ofTask.task().container().mounts().isEmpty()) {
      return ofTask;
    }
    ServiceSpec named = ofTask.withLabel(SWARM, swarm.toString());
    return differ(ofTask, current)
        ? named
            .withLabel(LABEL, Boolean.toString(isDeclared(current)))
            .withLabel(LOCAL_DATA, isRequired(current) ? "requires" : "prefers")
        : named;
  }
}
