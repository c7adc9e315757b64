package io.swarm4j.store.internal.codec;

import io.swarm4j.model.SwarmException;
import java.util.Collection;
import java.util.Collections;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Computes the two-byte tags that identify enum constants and the permitted types of a sealed
 * interface in encoded data.
 *
 * <p>A tag is a hash of the name alone, so it does not depend on declaration order, and adding a
 * name never changes another tag. A collision between two names of one type is rejected when the
 * codec is created, before anything is written.
 */
final class Tags {
  private static final int FNV_OFFSET = 0x811C9DC5;
  private static final int FNV_PRIME = 0x01000193;

  private Tags() {}

  static int of(String name) {
    int hash = FNV_OFFSET;
    for (int i = 0; i < name.length(); i++) {
      hash = (hash ^ name.charAt(i)) * FNV_PRIME;
    }
    return (hash ^ hash >>> 16) & 0xFFFF;
  }

  static <T> SortedMap<Integer, T> index(
      Class<?> owner, Collection<T> values, Function<T, String> nameOf) {
    SortedMap<Integer, T> byTag = new TreeMap<>();
    for (T value : values) {
      T other = byTag.put(of(nameOf.apply(value)), value);
      if (other != null) {
        throw new SwarmException(
            String.format(
                Locale.ROOT,
                "%s and %s of %s share the tag %d; rename the newer one",
                nameOf.apply(other),
                nameOf.apply(value),
                owner.getName(),
                of(nameOf.apply(value))));
      }
    }
    return Collections.unmodifiableSortedMap(byTag);
  }
}
