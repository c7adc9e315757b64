package io.swarm4j.volume.internal;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.store.State;
import io.swarm4j.store.StoreTransaction;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lists the volumes of a swarm and the tasks that use them, and releases volumes. */
public final class VolumeCatalog {
  /** The first feature level that stores volumes. */
  public static final int LEVEL = 3;

  private VolumeCatalog() {}

  /** Whether the swarm has reached the level at which it stores volumes. */
  public static boolean isStored(State state) {
    return state.cluster().featureLevel() >= LEVEL;
  }

  /** All volumes; below level 3, those that the swarm will store once it reaches that level. */
  public static List<Volume> all(View view) {
    if (isStored(view)) {
      return view.volumes();
    }
    Instant at = view.cluster().meta().updatedAt();
    StoreTransaction scratch = new StoreTransaction(view, at, Integer.MAX_VALUE);
    scratch.put(view.cluster().withFeatureLevel(LEVEL));
    VolumeClaims.adopt(scratch);
    return scratch.volumes();
  }

  /**
   * The volume that {@code name} or {@code name@node} means; null if there is none. Names are
   * case-sensitive, as in Docker.
   *
   * @throws ConflictException if several nodes have one of that name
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
    return named.isEmpty() ? null : named.get(0);
  }

  /** Whether a volume has this name, with or without its node. */
  public static boolean hasName(Volume volume, String name) {
    return volume.name().equals(name) || volume.qualifiedName().equals(name);
  }

  /** The names of the local volumes that a task mounts, with placeholders filled in. */
  public static List<String> names(State state, Task task) {
    Node node = task.nodeId() == null ? null : state.node(task.nodeId());
    return VolumeName.of(task.serviceId(), state.specOf(task), task.slot()).stream()
        .map(name -> name.forTask(task, node))
        .toList();
  }

  /** The tasks that have a volume now; not those that were given up with their node. */
  public static List<Task> users(State state, Volume volume) {
    Node home = state.node(volume.home());
    if (home == null) {
      return List.of();
    }
    boolean down = home.status().state() == Node.NodeState.DOWN;
    return state.tasksOn(home.id()).stream()
        .filter(task -> task.scope().equals(volume.scope()))
        .filter(task -> task.holdsNode() && !task.state().isBefore(TaskState.ASSIGNED))
        .filter(task -> task.isDesiredAlive() || !down)
        .filter(task -> names(state, task).contains(volume.name()))
        .toList();
  }

  /**
   * Forgets a volume, so that its slots start afresh on any node.
   *
   * @throws ConflictException if a task has it, or volumes are not stored yet
   */
  public static void release(Transaction tx, Volume volume) {
    requireUnused(tx, volume);
    if (!isStored(tx)) {
      throw new ConflictException(
          "volume "
              + volume.qualifiedName()
              + " cannot be released before the swarm's upgrade is finished: it is at feature level "
              + tx.cluster().featureLevel()
              + "; call Swarm.finishUpgrade, or run swarm4j finish-upgrade");
    }
    tx.delete(volume.id());
  }

  /**
   * Refuses a volume that a task has.
   *
   * @throws ConflictException naming the tasks
   */
  public static void requireUnused(State state, Volume volume) {
    List<String> users =
        users(state, volume).stream().map(state::nameOf).distinct().sorted().toList();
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
