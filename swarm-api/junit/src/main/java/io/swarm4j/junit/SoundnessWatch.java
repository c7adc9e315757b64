package io.swarm4j.junit;

import io.swarm4j.Swarm;
import io.swarm4j.sim.Invariants;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Checks the orchestrator's consistency rules (its invariants) after each change to a simulated or
 * real swarm, until the watch is closed. Create an instance with {@link
 * SwarmAssertions#watchSoundness}. This class is thread-safe.
 */
public final class SoundnessWatch implements AutoCloseable {
  private final List<String> breaches = new CopyOnWriteArrayList<>();
  private final AutoCloseable watch;

  SoundnessWatch(Swarm swarm) {
    watch =
        swarm.watch(
            swarm.view().revision(),
            _ -> true,
            Invariants.watcher(Invariants.ofCore(), breaches::add));
  }

  /** {@return a description of each invariant violation that has been observed so far} */
  public List<String> breaches() {
    return List.copyOf(breaches);
  }

  /**
   * Stops watching the swarm, and fails if a violation was observed.
   *
   * @throws AssertionError if an invariant was violated while the watch was open
   * @throws Exception if the underlying watch cannot be closed
   */
  @Override
  public void close() throws Exception {
    watch.close();
    if (!breaches.isEmpty()) {
      throw new AssertionError("the swarm has violated its invariants: " + breaches);
    }
  }
}
