package io.swarm4j.store.internal.collections;

import java.util.Iterator;

/** Iterates over either the keys or the values of the entries that a {@link TrieCursor} visits. */
final class ElementIterator<E> implements Iterator<E> {
  private final TrieCursor cursor;
  private final boolean values;

  ElementIterator(TrieCursor cursor, boolean values) {
    this.cursor = cursor;
    this.values = values;
  }

  @Override
  public boolean hasNext() {
    return cursor.hasNext();
  }

  @Override
  @SuppressWarnings("unchecked") // The owning collection guarantees the element type.
  public E next() {
    cursor.requireNext();
    E element = (E) (values ? cursor.value() : cursor.key());
    cursor.advance();
    return element;
  }
}
