package io.swarm4j.store;

import io.swarm4j.model.Internal;
import io.swarm4j.time.Time;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Makes the logs of several managers that run in one JVM and keep their state on disk. An
 * implementation is found by {@link java.util.ServiceLoader}; the artifact {@code swarm-raft} has
 * one.
 */
@Internal
public interface ReplicatedLogs {

  /** Whether a swarm's directory holds such logs. */
  boolean isIn(Path directory);

  /**
   * Makes the logs of managers that begin with a given state, in place of all such logs that the
   * swarm's directory holds; those are kept beside.
   */
  void begin(Path directory, List<String> managers, View state, Time time);

  /**
   * Describes the logs of all managers, in their order; nothing runs before {@link Log#open}. Those
   * of other managers than the swarm had last begin with the newest state of the former ones.
   *
   * @param directory holds a directory for each manager, which is called by its name
   * @throws io.swarm4j.model.ConflictException if too few of the former managers' directories are
   *     there to know the newest state
   */
  List<? extends ReplicatedLog> of(Path directory, List<String> managers, Time time);

  /**
   * The same for managers between which faults are injected.
   *
   * @param carries whether a call from one manager to another arrives; may block to delay it
   * @throws UnsupportedOperationException if these logs cannot be cut off from each other
   */
  default List<? extends ReplicatedLog> of(
      Path directory, List<String> managers, Time time, BiPredicate<String, String> carries) {
    throw new UnsupportedOperationException(getClass().getName() + " supports no faults");
  }
}
