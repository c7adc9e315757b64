package io.swarm4j.orchestrator;

import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.store.State;

/**
 * The former name of {@link OutdatedTasks}.
 *
 * @deprecated use {@link OutdatedTasks}
 */
@Deprecated
public final class Dirt {
  private Dirt() {}

  /** Whether {@code task} is to be replaced by one with the current spec. */
  public static boolean isDirty(State state, Service service, Task task) {
    return OutdatedTasks.isOutdated(state, service, task);
  }
}
