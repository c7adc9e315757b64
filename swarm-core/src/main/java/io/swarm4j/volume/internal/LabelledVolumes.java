package io.swarm4j.volume.internal;

import io.swarm4j.model.Mount;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tells local from shared volumes among those that the label of a single writer lists.
 *
 * <p>A spec does not show whether a volume without options is local, because the volume may have
 * been created beforehand, or the engine's data may be on a share. The node that runs the task
 * reports which volumes are local, and only those get a home. The others are recorded as shared, so
 * that they do not follow the home that an unlabelled service has given them. This class is
 * stateless.
 */
public final class LabelledVolumes {
  private static final RecordKind<List<String>> SHARED =
      RecordKind.of(StoredRecord.RESERVED + "shared-volumes", RecordFormat.lines(line -> line))
          .fromAnyScope();

  /** The volumes that a node has last found to be shared. These records outlive the services. */
  private static final RecordKind<String> SHARED_NAMES =
      RecordKind.of(StoredRecord.RESERVED + "shared-volume-name", RecordFormat.TEXT).fromAnyScope();

  private LabelledVolumes() {}

  /**
   * Checks whether a node has found a labelled volume to be shared, possibly for an earlier
   * service.
   */
  static boolean wasShared(State state, VolumeName name) {
    return name.isLabelled() && SHARED_NAMES.find(state, key(state, name)) != null;
  }

  private static String key(State state, VolumeName name) {
    Service service = state.service(name.service());
    return (service == null ? "" : service.scope()) + "/" + name.source();
  }

  /** Forgets which volumes of a removed scope were shared. */
  public static void scopeRemoved(Transaction tx, String scope) {
    SHARED_NAMES.all(tx).stream()
        .filter(record -> record.name().startsWith(scope + "/"))
        .toList()
        .forEach(record -> tx.delete(record.id()));
  }

  /** Checks whether neither the spec nor a node has shown that a labelled volume is shared. */
  static boolean mayBeLocal(State state, VolumeName name) {
    return !name.hasDevice() && !shared(state, name.service()).contains(name.source());
  }

  /** Returns the labelled volumes of a service that are not known to be shared. */
  public static List<String> possiblyLocal(
      State state, @Nullable ServiceId service, ServiceSpec spec) {
    return spec.task().container().mounts().stream()
        .filter(mount -> mount.isLocalData() && SharedStorage.isDeclared(spec, mount))
        .filter(mount ->
            !mount.driverOptions().containsKey("device") && !SharedStorage.isNetworkVolume(mount))
        .map(Mount::source)
        .filter(source ->
            service == null
                || mayBeLocal(
                    state, new VolumeName(service, spec, new SlotKey.Numbered(1), source)))
        .distinct()
        .toList();
  }

  /** Checks whether the task's node has reported which of the task's volumes are local. */
  public static boolean areReported(Task task) {
    return localTargets(task) != null;
  }

  /** Records whether the task's node has found a labelled volume to be local, if it has checked. */
  static void note(Transaction tx, Task task, VolumeName name) {
    List<String> targets = localTargets(task);
    if (targets == null || name.hasDevice()) {
      return;
    }
    List<String> local = targets.stream().map(FenceLabels::normalized).toList();
    Set<String> shared = shared(tx, name.service());
    if (name.mounts().anyMatch(mount -> local.contains(FenceLabels.normalized(mount.target())))) {
      shared.remove(name.source());
      SHARED_NAMES.delete(tx, key(tx, name));
    } else {
      shared.add(name.source());
      SHARED_NAMES.put(tx, key(tx, name), name.source());
    }
    if (shared.isEmpty()) {
      forget(tx, name.service());
    } else {
      SHARED.put(tx, name.service(), List.copyOf(shared));
    }
  }

  static void forget(Transaction tx, ServiceId service) {
    SHARED.delete(tx, service);
  }

  private static @Nullable List<String> localTargets(Task task) {
    TaskStatus.ContainerStatus container = task.status().container();
    return container == null ? null : container.localVolumes();
  }

  private static Set<String> shared(State state, ServiceId service) {
    return new TreeSet<>(SHARED.get(state, service, List.of()));
  }
}
