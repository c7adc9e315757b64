package io.swarm4j.agent.internal;

import io.swarm4j.model.ClusterId;
import io.swarm4j.model.Mount;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.ServiceSpec;

/**
 * What a runtime must know to judge the other writers of a task's named volumes. The leader passes
 * the facts that only it knows as labels of the assigned spec.
 *
 * @param swarm the id of the task's swarm, or an empty string if the leader has not named it
 * @param required whether the task requires its local data
 * @param declared whether the service has declared that its volumes have several writers
 */
public record VolumeSharing(String swarm, boolean required, boolean declared) {
  /** The service label whose value {@code true} declares that its volumes have several writers. */
  public static final String LABEL = "swarm4j.storage.multi-writer";

  private static final String SWARM = "swarm4j.storage.swarm";

  /** Reads the labels of an assigned spec. */
  public static VolumeSharing of(ServiceSpec assigned) {
    return new VolumeSharing(
        assigned.labels().getOrDefault(SWARM, ""),
        MovePolicy.orDefault(assigned.labels()).localData() == MovePolicy.LocalData.REQUIRES,
        isDeclared(assigned));
  }

  public static boolean isDeclared(ServiceSpec spec) {
    return Boolean.parseBoolean(spec.labels().get(LABEL));
  }

  /**
   * Returns the spec to assign to a task. A change of labels replaces no task, so the declaration
   * is taken from the service's current spec.
   */
  public static ServiceSpec assigned(ServiceSpec ofTask, ServiceSpec current, ClusterId swarm) {
    for (Mount mount : ofTask.task().container().mounts()) {
      if (mount.type() == Mount.MountType.VOLUME) {
        ServiceSpec named = ofTask.withLabel(SWARM, swarm.toString());
        return isDeclared(ofTask) == isDeclared(current)
            ? named
            : named.withLabel(LABEL, Boolean.toString(isDeclared(current)));
      }
    }
    return ofTask;
  }

  /** Returns a copy for a task that the leader has told whether it requires its data. */
  public VolumeSharing withRequired(boolean isRequired) {
    return new VolumeSharing(swarm, isRequired, declared);
  }
}
