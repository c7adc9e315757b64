package io.swarm4j.dashboard;

import io.swarm4j.model.Task;
import io.swarm4j.store.View;
import java.util.Iterator;
import java.util.NoSuchElementException;

/**
 * An iterator that serializes a snapshot of the swarm lazily, piece by piece. The first piece has
 * all nodes and services and the first batch of tasks. Each later piece has another batch of tasks.
 * This class is not thread-safe.
 */
abstract class StatePieces<T> implements Iterator<T> {
  final View view;
  final Iterator<Task> tasks;
  private boolean begun;

  StatePieces(View view) {
    this.view = view;
    this.tasks = view.tasks().iterator();
  }

  @Override
  public final boolean hasNext() {
    return !begun || tasks.hasNext();
  }

  @Override
  public final T next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    boolean first = !begun;
    begun = true;
    return piece(first);
  }

  /**
   * Serializes the next part of the swarm's snapshot, which consumes a batch of the remaining
   * {@link #tasks}.
   */
  abstract T piece(boolean first);
}
