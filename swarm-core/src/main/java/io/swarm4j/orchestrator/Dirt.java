package io.swarm4j.orchestrator;

import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.store.State;

/**
 * The former name of {@link OutdatedTasks}, which is kept for compatibility.
 *
 * @deprecated use {@link OutdatedTasks}
 */
@Deprecated
public final class Dirt {
  private Dirt() {}

  /** Checks whether {@code task} must be replaced by a task with the service's current spec. */
  public static boolean isDirty(State state, Service service, Task task) {
    return OutdatedTasks.isOutdated(state, service, task);
  }
}
