package io.swarm4j.store.internal.codec;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Encodes lists. Decoded lists are unmodifiable. */
final class ListCodec extends ContainerCodec {
  private final ValueCodec element;

  ListCodec(ValueCodec element) {
    this.element = element;
  }

  @Override
  int size(Object container) {
    return ((List<?>) container).size();
  }

  @Override
  void writeElements(EncodeBuffer out, Object container) {
    for (Object each : (List<?>) container) {
      element.write(out, requireElement(each));
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  Object atLevel(Object value, @Nullable Object known, int level) {
    List<?> list = (List<?>) value;
    List<?> old = known == null ? List.of() : (List<?>) known;
    List<Object> older = new ArrayList<>(list.size());
    boolean same = true;
    for (Object each : list) {
      Object before = older.size() < old.size() ? old.get(older.size()) : null;
      Object form = element.atLevel(requireElement(each), before, level);
      same &= form == each;
      older.add(form);
    }
    return same ? value : List.copyOf(older);
  }

  @Override
  boolean hasNewer(Set<ValueCodec> seen) {
    return element.hasNewer(seen);
  }

  @Override
  Object readElements(Input in, int size) {
    Object[] elements = new Object[size];
    for (int i = 0; i < size; i++) {
      elements[i] = element.read(in);
    }
    return List.of(elements);
  }

  @Override
  Object absent() {
    return List.of();
  }
}
