package io.swarm4j.store.internal.codec;

import io.swarm4j.model.internal.StoredText;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a map as alternating keys and values, in iteration order. Decoded maps keep that order
 * and are unmodifiable.
 */
final class MapCodec extends ContainerCodec {
  private final ValueCodec keys;
  private final ValueCodec values;

  MapCodec(ValueCodec keys, ValueCodec values) {
    this.keys = keys;
    this.values = values;
  }

  @Override
  int size(Object container) {
    return ((Map<?, ?>) container).size();
  }

  @Override
  Object withDistinctKeys(Object container) {
    Map<?, ?> map = (Map<?, ?>) container;
    if (!StoredText.changesAny(map.keySet())) {
      return map;
    }
    Map<Object, Map.Entry<?, ?>> last = new LinkedHashMap<>();
    map.entrySet().forEach(entry -> last.put(StoredText.ofKey(entry.getKey()), entry));
    Map<Object, Object> distinct = new LinkedHashMap<>();
    last.values().forEach(entry -> distinct.put(entry.getKey(), entry.getValue()));
    return distinct;
  }

  @Override
  void writeElements(EncodeBuffer out, Object container) {
    for (Map.Entry<?, ?> entry : ((Map<?, ?>) container).entrySet()) {
      keys.write(out, requireElement(entry.getKey()));
      values.write(out, requireElement(entry.getValue()));
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  Object atLevel(Object value, @Nullable Object known, int level) {
    Map<?, ?> old = known == null ? Map.of() : (Map<?, ?>) known;
    Map<Object, Object> older = new LinkedHashMap<>();
    boolean same = true;
    for (Map.Entry<?, ?> entry : ((Map<?, ?>) value).entrySet()) {
      Object key = keys.atLevel(requireElement(entry.getKey()), null, level);
      Object before = old.get(entry.getKey());
      Object form = values.atLevel(requireElement(entry.getValue()), before, level);
      same &= key == entry.getKey() && form == entry.getValue();
      older.put(key, form);
    }
    return same ? value : Collections.unmodifiableMap(older);
  }

  @Override
  boolean hasNewer(Set<ValueCodec> seen) {
    return keys.hasNewer(seen) || values.hasNewer(seen);
  }

  @Override
  Object readElements(Input in, int size) {
    Map<Object, Object> map = new LinkedHashMap<>();
    for (int i = 0; i < size; i++) {
      Object key = keys.read(in);
      if (map.put(key, values.read(in)) != null && !mayRepeat(key)) {
        throw new CodecFailure("the key " + key + " occurs twice in a map");
      }
    }
    return Collections.unmodifiableMap(map);
  }

  @Override
  Object absent() {
    return Map.of();
  }
}
