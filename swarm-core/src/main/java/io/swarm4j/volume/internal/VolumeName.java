package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.EngineVolumeNames;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.MountSources;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.VolumeIndex;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A named local volume or a bind folder that one slot mounts.
 *
 * @param spec the spec of the slot's task, which may be older than that of the service
 * @param source the name or the path, with the placeholders for the service and the slot expanded
 * @param mounts the mounts with that source, of which there is at least one
 */
record VolumeName(
    Service service, ServiceSpec spec, SlotKey slot, String source, List<Mount> mounts) {
  /** Returns the distinct names that a slot mounts. */
  static List<VolumeName> of(Service service, ServiceSpec spec, SlotKey slot) {
    MountSources sources = MountSources.of(service.id(), spec, slot);
    Map<String, List<Mount>> bySource = new LinkedHashMap<>();
    for (Mount mount : spec.task().container().mounts()) {
      if (MountSources.isOnNode(mount)) {
        bySource.computeIfAbsent(sources.nameOf(mount), _ -> new ArrayList<>(1)).add(mount);
      }
    }
    return bySource.entrySet().stream()
        .map(each -> new VolumeName(service, spec, slot, each.getKey(), each.getValue()))
        .toList();
  }

  static List<VolumeName> of(State state, Task task) {
    Service service = state.service(task.serviceId());
    return service == null
        ? List.of()
        : of(service, SharedStorage.specOf(state, task), task.slot());
  }

  /**
   * Returns the names that a slot mounts, followed by the recorded volumes that its node keeps for
   * it.
   */
  static List<VolumeName> withKept(State state, Service service, ServiceSpec spec, SlotKey slot) {
    List<VolumeName> names = new ArrayList<>(of(service, spec, slot));
    VolumeIndex.claimedBy(state, service, slot).stream()
        .filter(copy -> EngineVolumeNames.isKept(copy.name()))
        .forEach(copy -> names.add(kept(service, spec, slot, copy.name())));
    return names;
  }

  static List<VolumeName> withKept(State state, Task task) {
    Service service = state.service(task.serviceId());
    return service == null
        ? List.of()
        : withKept(state, service, SharedStorage.specOf(state, task), task.slot());
  }

  static VolumeName kept(Service service, ServiceSpec spec, SlotKey slot, String name) {
    return new VolumeName(service, spec, slot, name, List.of(Mount.volume(name, "/" + name)));
  }

  String scope() {
    return service.scope();
  }

  /** Returns the name for another slot of the service. */
  String in(SlotKey other) {
    return MountSources.of(service.id(), spec, other).nameOf(mounts.getFirst());
  }

  /**
   * Returns the name with the placeholders for a node, and for a task if there is one, expanded.
   */
  String on(@Nullable Node node, @Nullable Task task) {
    return source.contains("{{")
        ? new MountSources(service.id(), spec, slot, task, node).nameOf(mounts.getFirst())
        : source;
  }

  boolean isFolder() {
    return EngineVolumeNames.isFolder(source);
  }

  boolean isWritten() {
    return mounts.stream().anyMatch(mount -> !mount.readOnly());
  }

  /** Checks whether the volume only names a device, whose files a node finds again without it. */
  boolean isOnDevice() {
    return mounts.stream().allMatch(mount -> mount.driverOptions().containsKey("device"));
  }

  /** Checks whether the label of a single writer lists the mount. */
  boolean isLabelled() {
    return mounts.stream().anyMatch(mount -> SharedStorage.isDeclared(spec, mount));
  }

  /**
   * Checks whether, as far as the spec shows, the files stay on one node and outlive the task. The
   * folder or device of a single writer counts as shared.
   */
  boolean canHaveRecord() {
    return !source.contains("{{.Task.") && mounts.stream().noneMatch(this::hasNoNode);
  }

  private boolean hasNoNode(Mount mount) {
    Map<String, String> options = mount.driverOptions();
    return SharedStorage.isNetworkVolume(mount)
        || "tmpfs".equals(options.get("type"))
        || (SharedStorage.isDeclared(spec, mount)
            && (isFolder() || options.getOrDefault("device", "").contains("/")));
  }

  /** Checks whether each slot of the service takes a record of its own. */
  boolean isPerNode() {
    return slot instanceof SlotKey.OnNode
        || (spec.task().placement().maxReplicasPerNode() == 1
            && service.spec().mode() instanceof ServiceMode.Replicated(int replicas)
            && replicas > 1);
  }

  boolean isOfService(Volume.Claim claim) {
    return claim.service().equalsIgnoreCase(service.name());
  }

  boolean isOfSlot(Volume.Claim claim) {
    return claim.slot().equals(slot) && isOfService(claim) && claim.source().equals(source);
  }
}
