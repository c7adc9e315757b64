package io.swarm4j.store.internal.codec;

import io.swarm4j.model.SinceLevel;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a record as its length in bytes, a presence bitmap, and the present components in
 * declaration order. Each bitmap byte covers seven components, and its eighth bit indicates that
 * another bitmap byte follows. Trailing empty bitmap bytes are written too, because their space is
 * reserved before the components are written.
 *
 * <p>The length lets a reader skip unknown components, and the bitmap shows which components the
 * writer omitted or did not have. A record whose components are all omitted has length zero.
 */
final class RecordValueCodec extends ValueCodec {
  static final int MAX_COMPONENTS = 63;
  private static final int BITS_PER_BYTE = 7;
  private static final int CONTINUES = 0x80;

  private final Class<?> type;
  private Component[] components = {};
  private RecordComponent[] declared = {};
  private volatile @Nullable LevelMark @Nullable [] newer;
  private volatile int @Nullable [] levelDependentComponents;

  /**
   * The record's canonical constructor. Reflection is used because creating a method handle that
   * spreads an array takes milliseconds for each arity.
   */
  @SuppressWarnings("NullAway.Init") // The field is set by complete().
  private Constructor<?> constructor;

  RecordValueCodec(Class<?> type) {
    this.type = type;
  }

  /**
   * Finishes the initialization of this codec. This step is separate from the constructor because
   * types may be recursive.
   */
  void complete(RecordComponent[] inOrder, List<Component> codecs, Constructor<?> canonical) {
    declared = inOrder;
    components = codecs.toArray(Component[]::new);
    constructor = canonical;
  }

  @Override
  void write(EncodeBuffer out, Object value) {
    int begin = out.beginPart();
    int bitBytes = (components.length + BITS_PER_BYTE - 1) / BITS_PER_BYTE;
    int bitsAt = out.reserve(bitBytes);
    long bits = 0;
    for (int i = 0; i < components.length; i++) {
      if (write(components[i], out, value)) {
        bits |= 1L << i;
      }
    }
    if (bits == 0) {
      out.truncate(bitsAt);
      bitBytes = 0;
    }
    for (int i = 0; i < bitBytes; i++) {
      int more = i < bitBytes - 1 ? CONTINUES : 0;
      out.setByte(bitsAt + i, (int) (bits & (CONTINUES - 1)) | more);
      bits >>>= BITS_PER_BYTE;
    }
    out.endPart(begin);
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  Object atLevel(Object value, @Nullable Object known, int level) {
    if (value == known) {
      return value;
    }
    Object[] older = null;
    for (int i : levelDependentComponents()) {
      try {
        Object present = components[i].of(value);
        Object form = atLevel(i, present, known == null ? null : components[i].of(known), level);
        if (form != present) {
          older = older == null ? all(value) : older;
          older[i] = form;
        }
      } catch (CodecFailure failure) {
        throw failure.within(components[i].name);
      } catch (Error error) {
        throw error;
      } catch (Throwable failed) {
        throw new CodecFailure(failed.toString(), failed).within(components[i].name);
      }
    }
    return older == null ? value : construct(older);
  }

  /**
   * Returns, for each record component, the feature level that introduced the component. A feature
   * level is a version of the stored format. An element is null if all levels support the
   * component.
   */
  private @Nullable LevelMark[] newer() {
    @Nullable LevelMark[] found = newer;
    if (found == null) {
      found = Arrays.stream(declared).map(LevelMark::of).toArray(LevelMark[]::new);
      newer = found;
    }
    return found;
  }

  /**
   * Returns the indexes of the record components that an older version of the stored format may be
   * unable to represent. Either the component itself or something nested in it was introduced at a
   * later feature level.
   */
  private int[] levelDependentComponents() {
    int[] found = levelDependentComponents;
    if (found == null) {
      found =
          IntStream.range(0, components.length)
              .filter(i -> newer()[i] != null || components[i].hasNewer(new HashSet<>()))
              .toArray();
      levelDependentComponents = found;
    }
    return found;
  }

  @Override
  boolean hasNewer(Set<ValueCodec> seen) {
    return seen.add(this)
        && IntStream.range(0, components.length)
            .anyMatch(i -> newer()[i] != null || components[i].hasNewer(seen));
  }

  private Object[] all(Object owner) throws Throwable {
    Object[] values = new Object[components.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = components[i].of(owner);
    }
    return values;
  }

  @SuppressWarnings("ReferenceEquality")
  private @Nullable Object atLevel(
      int component, @Nullable Object value, @Nullable Object known, int level) {
    if (value == known && value != null) {
      return value;
    }
    LevelMark mark = newer()[component];
    if (mark == null || mark.level() <= level || !components[component].isWritten(value)) {
      return components[component].atLevel(value, known, level);
    }
    if (mark.instead().equals(SinceLevel.NOTHING)) {
      return components[component].absent();
    }
    throw new LevelMark.Failure("", mark);
  }

  private static boolean write(Component component, EncodeBuffer out, Object owner) {
    try {
      return component.write(out, owner);
    } catch (CodecFailure failure) {
      throw failure.within(component.name);
    } catch (Error error) {
      throw error;
    } catch (Throwable failed) {
      throw new CodecFailure(failed.toString(), failed).within(component.name);
    }
  }

  @Override
  Object read(Input in) {
    int outer = in.beginPart();
    long bits = readBits(in);
    Object[] values = new Object[components.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = (bits >>> i & 1) == 0 ? components[i].absent() : read(components[i], in);
    }
    boolean allKnown = bits >>> values.length == 0;
    if (allKnown && in.remaining() > 0) {
      throw new CodecFailure(in.remaining() + " bytes are left over in " + type.getSimpleName());
    }
    in.endPart(outer);
    return construct(values);
  }

  private static long readBits(Input in) {
    long bits = 0;
    for (int shift = 0; in.remaining() > 0; shift += BITS_PER_BYTE) {
      if (shift >= MAX_COMPONENTS) {
        throw new CodecFailure("a record has more than " + MAX_COMPONENTS + " components");
      }
      int next = in.readByte();
      bits |= (long) (next & (CONTINUES - 1)) << shift;
      if (next < CONTINUES) {
        break;
      }
    }
    return bits;
  }

  private static @Nullable Object read(Component component, Input in) {
    try {
      return component.read(in);
    } catch (CodecFailure failure) {
      throw failure.within(component.name);
    } catch (RuntimeException failed) {
      throw new CodecFailure(failed.toString(), failed).within(component.name);
    }
  }

  private Object construct(Object[] values) {
    try {
      return constructor.newInstance(values);
    } catch (ReflectiveOperationException | IllegalArgumentException failed) {
      Throwable refused = Objects.requireNonNullElse(failed.getCause(), failed);
      if (refused instanceof Error error) {
        throw error;
      }
      throw new CodecFailure(
          "the constructor of "
              + type.getSimpleName()
              + " rejected the values: "
              + refused.getMessage(),
          refused);
    }
  }
}
