package io.swarm4j.volume.internal;

import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Finds specs under which two tasks of one slot write to the same local volume. A start-first
 * update starts the new task on the node that has the slot's data, while the old task still runs
 * there. That destroys the files of most databases. It is only a warning, because a volume of
 * uploads or of a cache can have several writers.
 */
public final class SecondWriters {
  private SecondWriters() {}

  /** Returns the warning without the name of the service, or an empty string if there is none. */
  public static String warning(ServiceSpec spec) {
    boolean update = spec.effectiveUpdate().order() == UpdatePolicy.UpdateOrder.START_FIRST;
    boolean rollback = spec.effectiveRollback().order() == UpdatePolicy.UpdateOrder.START_FIRST;
    if (!(update || rollback) || spec.isFenced() || spec.mode().isJob()) {
      return "";
    }
    String volumes =
        spec.task().container().mounts().stream()
            .filter(mount -> mount.isLocalData() && !mount.readOnly())
            .map(mount -> Objects.requireNonNull(mount.source()))
            .filter(name -> !name.contains(".Task.ID") && !name.contains(".Task.Name"))
            .distinct()
            .collect(Collectors.joining(", "));
    String policy = update ? "update" : "rollback";
    return volumes.isEmpty()
        ? ""
        : "with the "
            + policy
            + " order start-first, the old and the new task write to the volume "
            + volumes
            + " at the same time, which can destroy a database; set the "
            + policy
            + " order to stop-first, or mount the volume read-only";
  }
}
