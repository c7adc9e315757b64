package io.swarm4j.store.internal;

import io.swarm4j.store.View;
import io.swarm4j.time.Time;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * A factory for the logs of several managers that run in one JVM and store their state on disk. The
 * implementation is found with {@link java.util.ServiceLoader}, and the {@code swarm-raft} artifact
 * provides one.
 *
 * @since 0.2.0
 */
public interface ReplicatedLogs {

  /** Returns whether a swarm's data directory contains replicated logs. */
  boolean isIn(Path directory);

  /**
   * Creates a replicated log for each of the given managers, with {@code state} as the initial
   * content. Any existing replicated logs in the swarm's directory are renamed and no longer used.
   */
  void begin(Path directory, List<String> managers, View state, Time time);

  /**
   * Returns an unopened log for each manager, in the order of {@code managers}. A log does not run
   * until {@link Log#open} is called. If the swarm last ran with a different set of managers, the
   * new logs start with the latest state of the previous managers.
   *
   * @param directory the swarm's directory, which has a subdirectory named after each manager
   * @throws io.swarm4j.model.ConflictException if too few of the previous managers' directories
   *     exist to determine the latest state
   */
  List<? extends ReplicatedLog> of(Path directory, List<String> managers, Time time);

  /**
   * Returns an unopened log for each manager, with fault injection in the calls between the
   * managers.
   *
   * @param carries decides whether a call from the first manager to the second is delivered; it may
   *     block to delay the call
   * @throws UnsupportedOperationException if the implementation does not support fault injection
   * @since 0.3.0
   */
  default List<? extends ReplicatedLog> of(
      Path directory, List<String> managers, Time time, BiPredicate<String, String> carries) {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not support fault injection");
  }
}
