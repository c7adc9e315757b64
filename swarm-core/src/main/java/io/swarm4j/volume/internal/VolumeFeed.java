package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.VolumeNeeds;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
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
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds what the leader sends to nodes about volumes, and finds the nodes and tasks for which a
 * commit changes that. An instance serves one term of leadership, on the manager's loop.
 */
public final class VolumeFeed {
  /** The conditions that were last sent for each task with mounts that has yet to start. */
  private final Map<TaskId, VolumeNeeds> unstarted = new LinkedHashMap<>();

  private final HomeWatch watch = new HomeWatch();
  private @Nullable Map<NodeId, Set<VolumeId>> byNode;
  private @Nullable StartConditions conditions;

  /**
   * What a commit may have changed.
   *
   * @param volumes the nodes whose manifests may have changed, each with the affected volumes
   * @param tasks the tasks whose assignments must be sent again
   */
  public record Affected(Map<NodeId, Set<VolumeId>> volumes, List<Task> tasks) {}

  /** Prepares the first manifest of a session. */
  public void begin(View view, ManifestSender sender) {
    if (byNode == null) {
      Map<NodeId, Set<VolumeId>> index = new HashMap<>();
      view.volumes().forEach(volume -> on(volume.home(), index).add(volume.id()));
      byNode = index;
    }
    sender.begin(view, byNode.getOrDefault(sender.node(), Set.of()));
  }

  /** Prepares the manifest of a session whose node a commit has affected. */
  public void update(View view, ManifestSender sender, Affected affected) {
    sender.update(view, affected.volumes().getOrDefault(sender.node(), Set.of()));
  }

  /** Returns the encoded conditions for a task's assignment, or null if the task has none. */
  public @Nullable Payload needs(View view, Task task) {
    if (view.specOf(task).task().container().mounts().isEmpty() || !mayStart(task)) {
      return null;
    }
    VolumeNeeds needs = conditions(view).of(task);
    unstarted.put(task.id(), needs);
    watch.add(view, task, needs.isHeld());
    return Encoded.of(VolumeNeeds.class, needs);
  }

  @SuppressWarnings("ReferenceEquality") // Comparing two views would read all their objects.
  private StartConditions conditions(View view) {
    StartConditions known = conditions;
    conditions = known != null && known.state() == view ? known : new StartConditions(view);
    return conditions;
  }

  private static boolean mayStart(Task task) {
    return task.isDesiredAlive() && task.holdsNode() && task.state().isBefore(TaskState.RUNNING);
  }

  /** Returns what must be sent again after a commit. */
  public Affected follow(Commit commit) {
    View view = commit.after();
    conditions = null;
    Map<NodeId, Set<VolumeId>> volumes = new LinkedHashMap<>();
    for (Change change : commit.changes()) {
      if (!(change.latest() instanceof Task task)) {
        collect(commit, change, volumes);
      } else if ((change.after() == null || !mayStart(task))
          && unstarted.remove(task.id()) != null) {
        watch.remove(task.id());
      }
    }
    List<Task> tasks =
        watch.concernedBy(commit.changes(), view).stream()
            .flatMap(id -> Stream.ofNullable(view.task(id)))
            .filter(task -> !conditions(view).of(task).equals(unstarted.get(task.id())))
            .toList();
    return new Affected(volumes, tasks);
  }

  private void collect(Commit commit, Change change, Map<NodeId, Set<VolumeId>> volumes) {
    if (change.latest() instanceof Volume volume) {
      on(volume.home(), volumes).add(volume.id());
      if (byNode != null && change.after() == null) {
        on(volume.home(), byNode).remove(volume.id());
      } else if (byNode != null) {
        on(volume.home(), byNode).add(volume.id());
      }
    } else if (change.latest() instanceof StoredRecord record) {
      if (VolumeProbes.RECORDS.includes(record)) {
        on(VolumeProbes.RECORDS.read(record).node(), volumes);
      } else if (VolumeCopies.RECORDS.includes(record)) {
        Volume volume = commit.after().volume(VolumeId.parse(record.name()));
        if (volume != null) {
          on(volume.home(), volumes).add(volume.id());
        }
      }
    }
  }

  private static Set<VolumeId> on(NodeId node, Map<NodeId, Set<VolumeId>> volumes) {
    return volumes.computeIfAbsent(node, _ -> new TreeSet<>());
  }
}
