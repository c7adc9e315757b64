package io.swarm4j.internal.runtime;

import io.swarm4j.Faults;
import java.util.List;
import java.util.function.Predicate;

/**
 * The faults of a swarm, with the operations that a test framework needs to end only some of them.
 */
public interface TrackedFaults extends Faults {
  /** Returns the faults that are in force, oldest first. */
  List<Faults.Active> active();

  /** Ends the selected faults in the way in which {@link #heal()} ends all faults. */
  void heal(Predicate<Faults.Active> selected);

  /**
   * Sets a check that runs on the caller's thread before a fault begins, and before {@link #heal()}
   * or {@link #powerOn}. The check refuses the call by throwing. Once it has passed, {@link
   * #active} waits until the call has ended.
   */
  void checkCallersWith(Runnable check);
}
