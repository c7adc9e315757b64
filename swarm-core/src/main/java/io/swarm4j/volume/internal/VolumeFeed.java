package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.VolumeNeeds;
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
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds what the leader sends to nodes about volumes, and finds the nodes and tasks for which a
 * commit changes that. An instance serves one term of leadership, on the manager's loop.
 */
public final class VolumeFeed {

  /** The conditions that were last sent for each task with local volumes that has yet to start. */
  private final Map<TaskId, VolumeNeeds> unstarted = new LinkedHashMap<>();

  private @Nullable Index index;

  /**
   * What a commit may have changed.
   *
   * @param volumes the nodes whose manifests may have changed, each with the affected volumes
   * @param tasks the tasks whose assignments must be sent again
   */
  public record Affected(Map<NodeId, Set<VolumeId>> volumes, List<Task> tasks) {}

  /** The volumes of each node, and those that each service has ever used. */
  private static final class Index {
    final Map<NodeId, Set<VolumeId>> byNode = new HashMap<>();
    final Map<List<String>, Set<VolumeId>> byUser = new HashMap<>();

    void add(View view, Volume volume) {
      byNode.computeIfAbsent(volume.home(), first -> new TreeSet<>()).add(volume.id());
      users(view, volume)
          .forEach(user -> byUser.computeIfAbsent(user, first -> new TreeSet<>()).add(volume.id()));
    }

    void remove(View view, Volume volume) {
      BiFunction<Object, Set<VolumeId>, @Nullable Set<VolumeId>> without =
          (key, ids) -> ids.remove(volume.id()) && ids.isEmpty() ? null : ids;
      byNode.computeIfPresent(volume.home(), without);
      users(view, volume).forEach(user -> byUser.computeIfPresent(user, without));
    }

    Set<VolumeId> usedBy(Service service) {
      return byUser.getOrDefault(
          List.of(service.scope(), service.name().toLowerCase(Locale.ROOT)), Set.of());
    }

    private static Stream<List<String>> users(View view, Volume volume) {
      return VolumeCopies.of(view, volume).users().keySet().stream()
          .map(user -> List.of(volume.scope(), user));
    }
  }

  /** Prepares the first manifest of a session. */
  public void begin(View view, ManifestSender sender) {
    sender.begin(view, index(view).byNode.getOrDefault(sender.node(), Set.of()));
  }

  /** Prepares the manifest of a session whose node a commit has affected. */
  public void update(View view, ManifestSender sender, Affected affected) {
    sender.update(view, affected.volumes().getOrDefault(sender.node(), Set.of()));
  }

  private Index index(View view) {
    if (index == null) {
      Index built = new Index();
      view.volumes().forEach(volume -> built.add(view, volume));
      index = built;
    }
    return index;
  }

  /** Returns the encoded conditions for a task's assignment, or null if the task has none. */
  public @Nullable Payload needs(View view, Task task) {
    if (!DataPolicies.hasLocalData(view.specOf(task)) || !mayStart(task)) {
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

    Map<NodeId, Set<VolumeId>> volumes = new LinkedHashMap<>();

    boolean mayChangeNeeds = false;
    boolean mayChangeHolds = false;
    for (Change change : commit.changes()) {
      if (!(change.latest() instanceof Task task)) {
        mayChangeNeeds |= !(change.latest() instanceof StoredRecord record) || record.isReserved();

        collect(commit, change, volumes);
      } else if (!unstarted.isEmpty() && (change.after() == null || !mayStart(task))) {
        unstarted.remove(task.id());
        // The reason for a wait names the tasks that use a copy.
        mayChangeHolds |= change.after() == null || DataPolicies.hasLocalData(view.specOf(task));
      }
    }
    List<Task> tasks =
        mayChangeNeeds || mayChangeHolds ? withNewNeeds(view, !mayChangeNeeds) : List.of();
    return new Affected(volumes, tasks);
  }

  private List<Task> withNewNeeds(View view, boolean onlyHeld) {
    return unstarted.entrySet().stream()
        .filter(sent ->
            !onlyHeld || sent.getValue().volumes().stream().anyMatch(need -> need.hold() != null))
        .map(sent -> view.task(sent.getKey()))
        .filter(Objects::nonNull)
        .filter(task -> !StartConditions.of(view, task).equals(unstarted.get(task.id())))
        .toList();
  }

  private void collect(Commit commit, Change change, Map<NodeId, Set<VolumeId>> volumes) {
    View view = commit.after();
    if (change.latest() instanceof Volume volume) {
      changed(commit, volume.id(), volumes);
    } else if (change.latest() instanceof StoredRecord record) {
      if (VolumeProbes.RECORDS.includes(record)) {
        on(VolumeProbes.RECORDS.read(record).node(), volumes);
      } else if (VolumeCopies.RECORDS.includes(record)) {
        changed(commit, VolumeId.parse(record.name()), volumes);
      }
    } else if (change.latest() instanceof Service service) {
      List<String> before = sources(change.before());
      List<String> after = sources(change.after());
      if (!before.equals(after)) {
        // The name of a volume may be a template, which only the service's own volumes match.
        Stream.concat(
                Stream.concat(before.stream(), after.stream())
                    .flatMap(source -> VolumeIndex.named(view, service.scope(), source).stream()),
                index(view).usedBy(service).stream().map(view::volume).filter(Objects::nonNull))
            .forEach(volume -> on(volume.home(), volumes).add(volume.id()));
      }
    }
  }

  private void changed(Commit commit, VolumeId id, Map<NodeId, Set<VolumeId>> volumes) {
    Volume before = commit.before().volume(id);
    Volume after = commit.after().volume(id);
    if (before != null) {
      index(commit.after()).remove(commit.before(), before);
      on(before.home(), volumes).add(id);
    }
    if (after != null) {
      index(commit.after()).add(commit.after(), after);
      on(after.home(), volumes).add(id);
    }
  }

  private static Set<VolumeId> on(NodeId node, Map<NodeId, Set<VolumeId>> volumes) {
    return volumes.computeIfAbsent(node, first -> new TreeSet<>());
  }

  private static List<String> sources(@Nullable StoreObject object) {
    return object instanceof Service service ? ClaimedVolumes.sources(service).toList() : List.of();
  }
}
