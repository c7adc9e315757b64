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
   * Serializes and returns the next piece of the swarm's state. An implementation must take a batch
   * of tasks from the iterator {@link #tasks}.
   *
   * @param first whether this is the first piece, which also contains all nodes and services
   */
  abstract T piece(boolean first);
}
