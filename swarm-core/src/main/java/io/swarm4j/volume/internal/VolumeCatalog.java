package io.swarm4j.volume.internal;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.List;
import java.util.stream.Collectors;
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
    return named.isEmpty() ? null : named.get(0);
  }

  /**
   * Returns whether the given name is the volume's plain name or its qualified name, {@code
   * name@node}.
   */
  public static boolean hasName(Volume volume, String name) {
    return volume.name().equals(name) || volume.qualifiedName().equals(name);
  }

  /** Returns the names of the local volumes that a task mounts, with placeholders expanded. */
  public static List<String> names(State state, Task task) {
    Node node = task.nodeId() == null ? null : state.node(task.nodeId());
    return VolumeName.of(state, task).stream().map(name -> name.forTask(task, node)).toList();
  }

  /**
   * Returns the tasks that currently use a volume. Tasks that the swarm has already shut down on a
   * node that is down are excluded, and so are tasks that wait for a volume.
   */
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
        .filter(task -> !TaskWaits.isWaitingForVolume(task))
        .filter(task -> names(state, task).contains(volume.name()))
        .toList();
  }

  /**
   * Deletes the record of a volume, so that the slots that used it can start on any node with an
   * empty volume, unless another copy has diverged from it. The data on the node is not deleted.
   *
   * @throws ConflictException if a task uses the volume
   */
  public static void release(Transaction tx, Volume volume) {
    requireUnused(tx, volume);

    DivergedCopies.passOn(tx, volume);
    tx.delete(volume.id());
  }

  /**
   * Checks that no task uses the volume.
   *
   * @throws ConflictException if the volume is in use. The message names the tasks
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
