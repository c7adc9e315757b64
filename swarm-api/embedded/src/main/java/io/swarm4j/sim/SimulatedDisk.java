package io.swarm4j.sim;

import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.agent.internal.ForwardingRuntime;
import io.swarm4j.agent.internal.VolumeStorage;
import io.swarm4j.model.ScopeId;
import io.swarm4j.volume.internal.SharedStorage;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The named local volumes of a simulated machine. They outlive the machine's runtime, and each
 * contains a set of numbered rows.
 */
final class SimulatedDisk {
  final Map<Held, Set<Integer>> volumes = new LinkedHashMap<>();

  /** The labels of the volumes that a transfer has created, by the identity of their rows. */
  final IdentityHashMap<Set<Integer>, Map<String, String>> labels = new IdentityHashMap<>();

  /** Decides whether a transfer can write its next file. */
  BooleanSupplier hasRoom = () -> true;

  /** Creates the volumes of a task that do not exist yet, as an engine does. */
  void provide(TaskContext task) {
    mountedBy(task).forEach(volume -> volumes.putIfAbsent(volume, new TreeSet<>()));
  }

  static List<Held> mountedBy(TaskContext task) {
    return task.service().task().container().mounts().stream()
        .filter(mount -> mount.isLocalData() && !SharedStorage.isNetworkVolume(mount))
        .map(mount -> new Held(task.scope(), String.valueOf(mount.source())))
        .toList();
  }

  /** Deletes a volume, or all volumes of the scope if the name is empty. */
  void delete(@Nullable ScopeId scope, String name) {
    volumes
        .keySet()
        .removeIf(volume ->
            Objects.equals(volume.scope(), scope)
                && (name.isEmpty() || volume.name().equals(name)));
  }

  /** Returns a runtime that reports and deletes the volumes of this disk. */
  Runtime attachedTo(Runtime runtime) {
    return new ForwardingRuntime(runtime) {
      @Override
      public CompletionStage<List<Held>> heldVolumes() {
        return CompletableFuture.completedFuture(List.copyOf(volumes.keySet()));
      }

      @Override
      public List<VolumeStorage> storages(String image, boolean ofProject) {
        return List.of(new SimulatedStorage(SimulatedDisk.this));
      }

      @Override
      public CompletionStage<?> deleteVolumes(@Nullable ScopeId scope, String name) {
        delete(scope, name);
        return CompletableFuture.completedFuture(true);
      }
    };
  }
}
