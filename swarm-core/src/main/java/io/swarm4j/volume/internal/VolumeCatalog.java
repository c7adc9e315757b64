package io.swarm4j.volume.internal;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.agent.internal.EngineVolumeNames;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.Confinement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the volumes of a swarm and the tasks that use them. It also releases volumes, which makes
 * the swarm forget on which node their data is.
 */
public final class VolumeCatalog {

  private VolumeCatalog() {}

  /**
   * Returns the volume that {@code name} or {@code name@node} refers to, or null if there is none.
   * Names are case-sensitive, as in Docker.
   *
   * @throws ConflictException if several volumes match the name
   */
  public static @Nullable Volume named(List<Volume> all, String name) {
    List<Volume> named = all.stream().filter(each -> hasName(each, name)).toList();
    if (named.size() > 1) {
      throw new ConflictException(
          ConflictException.Kind.AMBIGUOUS,
          "volume "
              + name
              + " is on "
              + named.size()
              + " nodes; name one of them: "
              + named.stream()
                  .map(each -> name.contains("@") ? each.id().toString() : each.qualifiedName())
                  .sorted()
                  .limit(10)
                  .collect(Collectors.joining(", ")));
    }
    return named.isEmpty() ? null : named.getFirst();
  }

  /**
   * Returns whether the given name is the volume's plain name or its qualified name, {@code
   * name@node}.
   */
  public static boolean hasName(Volume volume, String name) {
    return volume.name().equals(name) || volume.qualifiedName().equals(name);
  }

  /** Checks whether the current spec of any service mounts a name. */
  public static boolean isMounted(State state, String scope, String name) {
    return !Mounter.of(state, scope, name).isEmpty();
  }

  /**
   * Returns the names of the local volumes and bind folders that a task mounts, with placeholders
   * expanded.
   */
  public static List<String> names(State state, Task task) {
    Node node = task.nodeId() == null ? null : state.node(task.nodeId());
    return VolumeName.of(state, task).stream().map(name -> name.on(node, task)).toList();
  }

  /**
   * Returns the tasks that currently use a volume. Tasks that the swarm has already shut down on a
   * node that is down are excluded, and so are tasks that wait for a volume. A task that is not
   * prepared may show only its wait for a dependency, and is excluded too.
   */
  public static List<Task> users(State state, Volume volume) {
    return usersOn(state, volume.home()).getOrDefault(volume.id(), List.of());
  }

  /** Returns the {@linkplain #users users} of all volumes on a node. */
  public static Map<VolumeId, List<Task>> usersOn(State state, NodeId node) {
    Node home = state.node(node);
    Map<VolumeId, List<Task>> users = new HashMap<>();
    for (Task task : home == null ? List.<Task>of() : state.tasksOn(node)) {
      if (task.holdsNode()
          && !task.state().isBefore(TaskState.ASSIGNED)
          && (task.isDesiredAlive()
              || (home != null && home.status().state() != Node.NodeState.DOWN))
          && !TaskWaits.isWaitingForVolume(task)
          && !(task.state().isBefore(TaskState.READY)
              && task.status().reason() instanceof Reason.Waiting)) {
        Stream.concat(names(state, task).stream(), ServerClaims.keptVolumes(state, task).stream())
            .forEach(name ->
                users
                    .computeIfAbsent(VolumeId.of(task.scope(), name, node), _ -> new ArrayList<>())
                    .add(task));
      }
    }
    return users;
  }

  /** Returns the recorded volumes that a node can see, from the view of the whole swarm. */
  public static Set<Held> on(State state, NodeId node) {
    return state.volumes().stream()
        .filter(volume -> Sites.shareAll(state, volume.home(), node))
        .map(volume -> HeldVolumes.key(state, volume))
        .collect(Collectors.toSet());
  }

  /**
   * Deletes the record of a volume, so that its slots start with an empty volume on a node that has
   * no copy. The files stay on their node.
   *
   * @throws ConflictException if a task uses the volume
   */
  public static void release(Transaction tx, Volume volume) {
    Transaction whole = Confinement.whole(tx);
    VolumeTransfers.makeWay(whole, volume.scope(), volume.name());
    requireUnused(whole, volume);
    VolumeMarks.setFormerCopies(whole, volume.scope(), volume.name());
    for (Volume alias : Sites.aliases(whole, volume)) {
      if (VolumeCopies.of(whole, alias).presence() == CopyFacts.Presence.PRESENT) {
        UnrecordedVolumes.set(whole, alias, true);
      }
      forget(whole, alias);
    }
  }

  /**
   * Deletes the record of a volume, and orders its node to delete the files.
   *
   * @throws ConflictException if a task uses the volume, or if it is a bind folder
   */
  public static void delete(Transaction tx, Volume volume) {
    if (EngineVolumeNames.isFolder(volume.name())) {
      throw new ConflictException(
          "the swarm never deletes the folder "
              + volume.name()
              + "; release its record, and delete the files on node "
              + volume.hostname());
    }
    Transaction whole = Confinement.whole(tx);
    VolumeTransfers.makeWay(whole, volume.scope(), volume.name());
    requireUnused(whole, volume);
    if (whole.node(volume.home()) == null
        || VolumeCopies.of(whole, volume).presence() == CopyFacts.Presence.MISSING) {
      VolumeMarks.setFormerCopies(
          whole, volume.scope(), volume.name()); // The machine or its disk may return.
    }
    for (Volume alias : Sites.aliases(whole, volume)) {
      PendingDeletions.add(whole, alias.home(), alias.scope(), alias.name());
      forget(whole, alias);
    }
    UnrecordedVolumes.deleted(whole, volume);
  }

  static void forget(Transaction tx, Volume volume) {
    tx.delete(volume.id());
    VolumeCopies.forgetIfReleased(tx, volume.id());
  }

  /**
   * Forgets a former copy whose files or node are gone. The copy still needs acceptance if it
   * returns.
   */
  static void forgetIfGone(Transaction tx, Volume copy) {
    if (copy.claims().isEmpty()
        && (tx.node(copy.home()) == null
            || VolumeCopies.of(tx, copy).presence() == CopyFacts.Presence.MISSING)) {
      VolumeMarks.setFormerCopies(tx, copy.scope(), copy.name());
      forget(tx, copy);
    }
  }

  /**
   * Checks that no task uses the volume.
   *
   * @throws ConflictException if the volume is in use. The message names the tasks
   */
  public static void requireUnused(State state, Volume volume) {
    List<String> users =
        Sites.aliases(state, volume).stream()
            .flatMap(alias -> users(state, alias).stream())
            .map(state::nameOf)
            .distinct()
            .sorted()
            .toList();
    if (!users.isEmpty()) {
      throw new ConflictException(
          ConflictException.Kind.IN_USE,
          "volume "
              + volume.name()
              + " is in use by "
              + String.join(", ", users)
              + " on node "
              + volume.hostname()
              + "; remove the service or scale it down first");
    }
  }
}
