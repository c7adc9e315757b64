package io.swarm4j.internal.admission;

import io.swarm4j.agent.internal.VolumeSharing;
import io.swarm4j.model.Mount;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.volume.internal.SharedStorage;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Detects service specs that let two tasks of one slot write to the same local volume at the same
 * time.
 *
 * <p>A start-first update starts the new task on the node that has the slot's data, while the old
 * task is still running there. Two writers destroy the files of most databases. The swarm prevents
 * that for a server, whose image declares the path as a {@code VOLUME}. A spec does not show that,
 * and a volume for uploads can safely have several writers, so such a spec causes a warning.
 */
public final class ConcurrentVolumeWriters {
  private ConcurrentVolumeWriters() {}

  /**
   * Returns a warning if a start-first update or rollback would let two tasks write to the same
   * local volume, or if one unfenced replica writes to a shared volume, and otherwise an empty
   * string. The text does not include the name of the service.
   */
  public static String warning(ServiceSpec spec) {
    if (VolumeSharing.isDeclared(spec)) {
      return "";
    }
    return Stream.of(ofStartFirst(spec), ofSharedVolume(spec))
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining("; "));
  }

  private static String ofSharedVolume(ServiceSpec spec) {
    if (!spec.mode().equals(ServiceSpec.DEFAULT_MODE) || spec.isFenced()) {
      return "";
    }
    return spec.task().container().mounts().stream()
        .filter(SharedStorage::isWritable)
        .filter(mount -> SharedStorage.isNetworkVolume(mount) || isOfPlugin(mount))
        .map(mount ->
            "the task of an unreachable node may keep writing to the shared volume "
                + mount.source()
                + " beside its replacement, or, if the image declares the path as a VOLUME, delays that replacement until the node is back; set the label "
                + FenceLabels.SINGLE_WRITER
                + "="
                + mount.target())
        .findFirst()
        .orElse("");
  }

  private static boolean isOfPlugin(Mount mount) {
    return mount.driver() != null && !mount.driver().matches("|local");
  }

  private static String ofStartFirst(ServiceSpec spec) {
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
            + " at the same time unless the image declares its path as a VOLUME, which can destroy a database; set the "
            + policy
            + " order to stop-first, or mount the volume read-only";
  }
}
