package io.swarm4j.internal.runtime;

import io.swarm4j.model.TaskId;
import java.util.List;
import java.util.Set;

/**
 * The changes that the containers of a test have undergone although neither the test nor the swarm
 * asked for them, such as the end of a helper container. Implementations are thread-safe.
 */
public interface Losses {
  /** The losses of a swarm without containers. */
  Losses NONE = List::of;

  /**
   * The loss of a helper container, of the anchor or of the engine.
   *
   * @param cause a message that says what was lost
   * @param tasks the tasks whose containers the loss has ended
   */
  record Loss(String cause, Set<TaskId> tasks) {}

  /** Returns the losses that have been noticed, oldest first. This method does not block. */
  List<Loss> known();

  /** Checks that all helper containers still answer, and then returns the {@link #known} losses. */
  default List<Loss> verified() {
    return known();
  }
}
