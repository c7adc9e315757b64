package io.swarm4j.time.internal;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Tracks the operations that a component must cancel when it closes, in the order in which they
 * began.
 *
 * <p>Use this class instead of a concurrent hash set. Futures and callbacks have identity hashes,
 * which differ between runs. A hash set would cancel them in a different order each time, and a
 * simulation would not replay from its seed. This class is thread-safe.
 */
public final class OpenOperations<T> {
  private final Set<T> operations = new LinkedHashSet<>();

  /** Adds an operation, and returns whether it was not tracked before. */
  public synchronized boolean add(T operation) {
    return operations.add(operation);
  }

  public synchronized void remove(T operation) {
    operations.remove(operation);
  }

  /** Returns the operations that are open now, oldest first. */
  public synchronized List<T> snapshot() {
    return List.copyOf(operations);
  }

  /**
   * Applies an action to the operations that are open now, oldest first. No lock is held meanwhile,
   * so the action may add and remove operations.
   */
  public void forEach(Consumer<? super T> action) {
    snapshot().forEach(action);
  }
}
