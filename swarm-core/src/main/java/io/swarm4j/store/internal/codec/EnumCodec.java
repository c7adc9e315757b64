package io.swarm4j.store.internal.codec;

import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Encodes an enum constant as the two-byte {@linkplain Tags tag} of its name. */
final class EnumCodec extends ValueCodec {
  private final Class<?> type;
  private final int[] tags;
  private final Map<Integer, Enum<?>> constants;
  private final Map<Enum<?>, LevelMark> newer = new HashMap<>();

  EnumCodec(Class<?> type) {
    this.type = type;
    List<Enum<?>> values = List.of((Enum<?>[]) type.getEnumConstants());
    this.tags = values.stream().mapToInt(value -> Tags.of(value.name())).toArray();
    this.constants = Tags.index(type, values, Enum::name);
    for (Enum<?> value : values) {
      LevelMark mark = LevelMark.of(field(type, value));
      if (mark != null) {
        newer.put(value, mark);
      }
    }
  }

  private static Field field(Class<?> type, Enum<?> constant) {
    try {
      return type.getField(constant.name());
    } catch (NoSuchFieldException impossible) {
      throw new AssertionError("every constant is a public field: " + constant, impossible);
    }
  }

  @Override
  Object atLevel(Object value, @Nullable Object known, int level) {
    LevelMark mark = newer.get(value);
    if (mark == null || mark.level() <= level) {
      return value;
    }
    for (Enum<?> older : constants.values()) {
      if (older.name().equals(mark.instead())) {
        return atLevel(older, null, level);
      }
    }
    throw new LevelMark.Failure(": " + value, mark);
  }

  @Override
  boolean hasNewer(Set<ValueCodec> seen) {
    return !newer.isEmpty();
  }

  @Override
  void write(EncodeBuffer out, Object value) {
    out.writeShort(tags[((Enum<?>) value).ordinal()]);
  }

  @Override
  Object read(Input in) {
    int tag = in.readShort();
    Enum<?> constant = constants.get(tag);
    if (constant == null) {
      throw new CodecFailure(
          "tag "
              + tag
              + " does not match a constant of "
              + type.getName()
              + ", which has "
              + constants.values());
    }
    return constant;
  }
}
