package io.swarm4j.sim;

import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import java.util.function.Consumer;

/**
 * A condition that must hold in every committed state of a swarm, or for every commit.
 *
 * <p>An implementation may remember earlier commits, so each swarm needs its own instance.
 * Implementations need not be thread-safe.
 */
public interface Invariant {

  /** Returns the condition as a short sentence, which identifies the invariant in reports. */
  String name();

  /**
   * Checks the objects that a commit has changed. This method is called for every commit, in order.
   *
   * @param breach receives a description of each violation
   */
  void check(Commit commit, Consumer<String> breach);

  /**
   * Checks a complete state of a simulated or real swarm, without relying on earlier commits.
   *
   * @param breach receives a description of each violation
   */
  void check(State state, Consumer<String> breach);
}
