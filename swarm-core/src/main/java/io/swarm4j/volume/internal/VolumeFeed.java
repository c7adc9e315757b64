package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.VolumeManifest;
import io.swarm4j.agent.internal.VolumeNeeds;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Encoded;
import io.swarm4j.store.internal.VolumeIndex;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds what the leader sends to nodes about volumes, and finds the nodes and tasks for which a
 * commit changes that. An instance serves one term of leadership, on the manager's loop.
 */
public final class VolumeFeed {
  private static final Affected NOTHING = new Affected(Set.of(), List.of());

  /** The conditions that were last sent for each task with local volumes that has yet to start. */
  private final Map<TaskId, VolumeNeeds> unstarted = new LinkedHashMap<>();

  private @Nullable Map<NodeId, Set<VolumeId>> byNode;

  /** The nodes whose manifests may have changed, and the tasks whose conditions have changed. */
  public record Affected(Set<NodeId> nodes, List<Task> tasks) {}

  public VolumeManifest manifest(View view, NodeId node) {
    ClaimedVolumes claimed = new ClaimedVolumes(view);
    List<VolumeManifest.Entry> entries =
        on(view, node).stream()
            .map(view::volume)
            .filter(Objects::nonNull)
            .map(
                volume ->
                    new VolumeManifest.Entry(
                        HeldVolumes.key(view, volume),
                        volume.claims(),
                        VolumeCopies.of(view, volume),
                        claimed.contains(volume)))
            .toList();
    return new VolumeManifest(node, view.revision(), entries, VolumeProbes.open(view, node));
  }

  private Set<VolumeId> on(View view, NodeId node) {
    if (byNode == null) {
      byNode = new HashMap<>();
      view.volumes().forEach(volume -> on(view, volume.home()).add(volume.id()));
    }
    return byNode.computeIfAbsent(node, first -> new TreeSet<>());
  }

  /** Returns the encoded conditions for a task's assignment, or null if the task has none. */
  public @Nullable Payload needs(View view, Task task) {
    if (!DataPolicies.hasLocalData(view.specOf(task))
        || !mayStart(task)
        || !VolumeCopies.areTracked(view)) {
      return null;
    }
    VolumeNeeds needs = StartConditions.of(view, task);
    unstarted.put(task.id(), needs);
    return Encoded.of(VolumeNeeds.class, needs);
  }

  private static boolean mayStart(Task task) {
    return task.isDesiredAlive() && task.holdsNode() && task.state().isBefore(TaskState.RUNNING);
  }

  /** Returns what must be sent again after a commit. */
  public Affected follow(Commit commit) {
    View view = commit.after();
    if (!VolumeCopies.areTracked(view)) {
      byNode = null;
      return NOTHING;
    }
    Set<NodeId> nodes = new LinkedHashSet<>();
    boolean mayChangeNeeds = false;
    for (Change change : commit.changes()) {
      if (!(change.latest() instanceof Task task)) {
        mayChangeNeeds |= !(change.latest() instanceof StoredRecord record) || record.isReserved();
        collectNodes(view, change, nodes);
      } else if (!unstarted.isEmpty() && (change.after() == null || !mayStart(task))) {
        unstarted.remove(task.id());
      }
    }
    List<Task> tasks =
        !mayChangeNeeds
            ? List.of()
            : unstarted.keySet().stream()
                .map(view::task)
                .filter(Objects::nonNull)
                .filter(task -> !StartConditions.of(view, task).equals(unstarted.get(task.id())))
                .toList();
    return new Affected(nodes, tasks);
  }

  private void collectNodes(View view, Change change, Set<NodeId> nodes) {
    if (change.latest() instanceof Volume volume) {
      nodes.add(volume.home());
      if (change.after() == null) {
        on(view, volume.home()).remove(volume.id());
      } else {
        on(view, volume.home()).add(volume.id());
      }
    } else if (change.latest() instanceof StoredRecord record) {
      if (record.kind().equals(VolumeProbes.RECORDS.kind())) {
        nodes.add(VolumeProbes.read(record).node());
      } else if (record.kind().equals(VolumeCopies.RECORDS.kind())) {
        Optional.ofNullable(view.volume(VolumeId.parse(record.name())))
            .map(Volume::home)
            .ifPresent(nodes::add);
      }
    } else if (change.latest() instanceof Service service) {
      List<Mount> before = mounts(change.before());
      List<Mount> after = mounts(change.after());
      if (!before.equals(after)) {
        Stream.concat(before.stream(), after.stream())
            .filter(Mount::isLocalData)
            .flatMap(mount -> VolumeIndex.named(view, service.scope(), mount.source()).stream())
            .forEach(volume -> nodes.add(volume.home()));
      }
    } else if (VolumeCopies.beginsToTrack(change)) {
      view.nodes().forEach(node -> nodes.add(node.id()));
    } else if (change.after() == null && change.before() instanceof Node node && byNode != null) {
      byNode.remove(node.id());
    }
  }

  private static List<Mount> mounts(@Nullable StoreObject object) {
    return object instanceof Service service
        ? service.spec().task().container().mounts()
        : List.of();
  }
}
