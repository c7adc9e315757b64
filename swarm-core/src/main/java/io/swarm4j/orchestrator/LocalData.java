package io.swarm4j.orchestrator;

import io.swarm4j.model.Internal;
import io.swarm4j.model.Mount;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.State;
import java.util.Comparator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Where the tasks of a slot have left data in volumes that only one node has. */
@Internal
public final class LocalData {
  private LocalData() {}

  /** Whether tasks of a service keep data on their node. */
  public static boolean isKept(ServiceSpec spec) {
    for (Mount mount : spec.task().container().mounts()) { // asked for each new task
      if (mount.isLocalData()) {
        return true;
      }
    }
    return false;
  }

  /** The node on which the last task of a slot ran; null if there was none, or it is gone. */
  public static @Nullable NodeId home(State state, ServiceId service, SlotKey slot) {
    return state.tasksIn(service, slot).stream()
        .filter(LocalData::hasRun)
        .max(Comparator.comparingLong(Task::generation))
        .map(Task::nodeId)
        .filter(node -> state.node(node) != null)
        .orElse(null);
  }

  private static boolean hasRun(Task task) {
    return task.nodeId() != null
        && (task.status().container() != null || task.state().isAfter(TaskState.STARTING));
  }

  /** The same if the next task may run nowhere else. */
  public static @Nullable NodeId onlyHome(
      State state, ServiceId service, ServiceSpec spec, SlotKey slot) {
    return isKept(spec)
            && MovePolicy.orDefault(spec.labels()).localData() == MovePolicy.LocalData.REQUIRES
        ? home(state, service, slot)
        : null;
  }

  /** What keeps a task on a node, such as {@code volume data of db.1 is on node w1}. */
  public static String text(State state, Task task, String hostname) {
    return "volume "
        + state.specOf(task).task().container().mounts().stream()
            .filter(Mount::isLocalData)
            .map(Mount::source)
            .collect(Collectors.joining(", "))
        + " of "
        + state.nameOf(task)
        + " is on node "
        + hostname;
  }
}
