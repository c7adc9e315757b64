package io.swarm4j.store.internal.codec;

import java.lang.reflect.Method;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a value of a sealed interface as the {@linkplain Tags tag} of its type's simple name,
 * followed by the value.
 */
final class SealedCodec extends ValueCodec {
  private final Class<?> type;
  private final IdentityHashMap<Class<?>, Leaf> byClass = new IdentityHashMap<>();
  private SortedMap<Integer, Leaf> byTag = new TreeMap<>();

  SealedCodec(Class<?> type) {
    this.type = type;
  }

  /**
   * Sets the permitted types. This step is separate from the constructor because types may be
   * recursive.
   */
  void permit(List<Leaf> leaves) {
    byTag = Tags.index(type, leaves, leaf -> leaf.type.getSimpleName());
    byTag.values().forEach(leaf -> byClass.put(leaf.type, leaf));
  }

  @Override
  void write(EncodeBuffer out, Object value) {
    Leaf leaf = leaf(value);
    out.writeShort(leaf.tag);
    leaf.codec.write(out, value);
  }

  private Leaf leaf(Object value) {
    Class<?> valueType =
        value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    Leaf leaf = byClass.get(valueType);
    if (leaf == null) {
      throw new CodecFailure(valueType.getName() + " is not permitted by " + type.getName());
    }
    return leaf;
  }

  @Override
  Object atLevel(Object value, @Nullable Object known, int level) {
    Leaf leaf = leaf(value);
    LevelMark mark = leaf.newer;
    if (mark == null || mark.level() <= level) {
      boolean sameType = known != null && leaf(known) == leaf;
      return leaf.codec.atLevel(value, sameType ? known : null, level);
    }
    if (mark.instead().isEmpty()) {
      throw new LevelMark.Failure(": " + leaf.type.getSimpleName(), mark);
    }
    return atLevel(olderForm(value, mark), null, level);
  }

  @Override
  boolean hasNewer(Set<ValueCodec> seen) {
    return seen.add(this)
        && byTag.values().stream()
            .anyMatch(leaf -> leaf.newer != null || leaf.codec.hasNewer(seen));
  }

  private static Object olderForm(Object value, LevelMark mark) {
    try {
      Method method = value.getClass().getMethod(mark.instead());
      method.setAccessible(true);
      return method.invoke(value);
    } catch (ReflectiveOperationException unfit) {
      throw new CodecFailure(
          value.getClass().getName() + " has no method " + mark.instead() + "()", unfit);
    }
  }

  @Override
  Object read(Input in) {
    int tag = in.readShort();
    Leaf leaf = byTag.get(tag);
    if (leaf == null) {
      throw new CodecFailure(
          String.format(
              Locale.ROOT,
              "tag %d does not match a permitted type of %s, which has %s",
              tag,
              type.getName(),
              byTag.values().stream().map(known -> known.type.getSimpleName()).toList()));
    }
    return leaf.codec.read(in);
  }

  /** A record or enum type that the sealed interface permits, with its tag and codec. */
  static final class Leaf {
    private final Class<?> type;
    private final int tag;
    private final ValueCodec codec;
    private final @Nullable LevelMark newer;

    Leaf(Class<?> type, ValueCodec codec) {
      this.type = type;
      this.tag = Tags.of(type.getSimpleName());
      this.codec = codec;
      this.newer = LevelMark.of(type);
    }
  }
}
