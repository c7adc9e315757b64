package io.swarm4j.store.internal.collections;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;

/**
 * An unmodifiable list that computes an element whenever it is requested. It lets callers iterate
 * over the packed receipts without holding all of them unpacked.
 */
public final class ComputedList<T> extends AbstractList<T> {
  private final int size;
  private final IntFunction<? extends T> element;

  public ComputedList(int size, IntFunction<? extends T> element) {
    this.size = size;
    this.element = element;
  }

  /** Returns the elements of both lists in order, without copying them. */
  public static <T> List<T> concat(List<? extends T> first, List<? extends T> second) {
    int split = first.size();
    return new ComputedList<>(
        split + second.size(),
        index -> index < split ? first.get(index) : second.get(index - split));
  }

  @Override
  public T get(int index) {
    return element.apply(Objects.checkIndex(index, size));
  }

  @Override
  public int size() {
    return size;
  }
}
