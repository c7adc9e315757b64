package io.swarm4j.volume.internal;

import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.State;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Cuts a node off from shared storage. A manager uses the first of its reconcilers that implements
 * this interface.
 */
public interface StorageFence {
  /**
   * Begins to fence a node. This method is called on the leader's loop, and must not block.
   *
   * @param arguments the node's name, address and id, the service's name, and the task's id
   * @return a stage that completes on any thread within a bounded time. Its value is an empty
   *     string after a success, and otherwise a description of the failure that tenants may see
   */
  CompletionStage<String> fence(List<String> arguments);

  /** Checks whether the end of a task's lease is not enough to let its successor start. */
  static boolean isRequired(State state, Task task) {
    return task.holdsNode()
        && !task.state().isBefore(TaskState.ASSIGNED)
        && FenceLabels.isSingleWriter(state.specOf(task))
        && !TaskWaits.wasNeverReleased(task)
        && state.nodes().stream().anyMatch(FenceLabels::hasCommand);
  }
}
