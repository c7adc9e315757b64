package io.swarm4j.store.internal.codec;

import io.swarm4j.model.internal.StoredText;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Encodes a set in iteration order. Decoded sets keep that order and are unmodifiable. */
final class SetCodec extends ContainerCodec {
  private final ValueCodec element;

  SetCodec(ValueCodec element) {
    this.element = element;
  }

  @Override
  int size(Object container) {
    return ((Set<?>) container).size();
  }

  @Override
  Object withDistinctKeys(Object container) {
    Set<?> set = (Set<?>) container;
    if (!StoredText.changesAny(set)) {
      return set;
    }
    Map<Object, Object> last = new LinkedHashMap<>();
    set.forEach(each -> last.put(StoredText.ofKey(each), each));
    return new LinkedHashSet<>(last.values());
  }

  @Override
  void writeElements(EncodeBuffer out, Object container) {
    for (Object each : (Set<?>) container) {
      element.write(out, requireElement(each));
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  Object atLevel(Object value, @Nullable Object known, int level) {
    Set<Object> older = new LinkedHashSet<>();
    boolean same = true;
    for (Object each : (Set<?>) value) {
      Object form = element.atLevel(requireElement(each), null, level);
      same &= form == each;
      older.add(form);
    }
    return same ? value : Collections.unmodifiableSet(older);
  }

  @Override
  boolean hasNewer(Set<ValueCodec> seen) {
    return element.hasNewer(seen);
  }

  @Override
  Object readElements(Input in, int size) {
    Set<Object> elements = new LinkedHashSet<>();
    for (int i = 0; i < size; i++) {
      Object each = element.read(in);
      if (!elements.add(each) && !mayRepeat(each)) {
        throw new CodecFailure("the element " + each + " occurs twice in a set");
      }
    }
    return Collections.unmodifiableSet(elements);
  }

  @Override
  Object absent() {
    return Set.of();
  }
}
