package io.swarm4j.sim;

import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.View;
import io.swarm4j.volume.internal.Home;
import java.util.List;

/**
 * Plays the user whose task waits for a decision about its data. Such a wait is right if the task's
 * {@link Home} is undecided, or is a node without room. Any other wait for a volume is left as it
 * is, and fails the run.
 */
final class VolumeDecisions {
  private VolumeDecisions() {}

  /** Removes the services whose tasks wait for a user, and returns whether there were any. */
  static boolean make(SimulatedCluster cluster) {
    View view = cluster.view();
    List<String> services =
        view.tasks().stream()
            .filter(task -> task.isDesiredAlive() && task.state().isBefore(TaskState.STARTING))
            .filter(task -> task.scope().isEmpty() && needsUser(view, task))
            .map(task -> view.specOf(task).name())
            .distinct()
            .toList();
    services.forEach(name -> Users.remove(cluster, name));
    return !services.isEmpty();
  }

  private static boolean needsUser(View view, Task task) {
    Home home = Home.of(view, task);
    return home.isUndecided() || (home.kind() == Home.Kind.TIED && TaskWaits.isUnschedulable(task));
  }
}
