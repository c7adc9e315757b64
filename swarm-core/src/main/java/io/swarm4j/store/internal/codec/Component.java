package io.swarm4j.store.internal.codec;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodType;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes one component of a record.
 *
 * <p>A component that has its default value (zero, false, null or an empty collection) is omitted.
 * Each primitive type has its own subclass, so that encoding does not box values.
 */
abstract class Component {
  final String name;
  final LazyHandle accessor;
  private final LazyHandle boxing;

  private Component(String name, Supplier<MethodHandle> accessor, Class<?> type) {
    this.name = name;
    this.boxing = returning(Object.class, accessor);
    this.accessor = type == Object.class ? boxing : returning(type, accessor);
  }

  private static LazyHandle returning(Class<?> type, Supplier<MethodHandle> accessor) {
    return new LazyHandle(() -> accessor.get().asType(MethodType.methodType(type, Object.class)));
  }

  /**
   * Writes this component of the record {@code owner}. Returns false if the component has its
   * default value and is omitted.
   */
  abstract boolean write(EncodeBuffer out, Object owner) throws Throwable;

  /**
   * Decodes the value of this record component from the input. This method is used only if the
   * writer has encoded the component, and {@link #absent} otherwise.
   */
  abstract @Nullable Object read(Input in);

  /**
   * Returns the default value of this record component. Decoding uses this value if the encoded
   * data lacks the component, because the encoder omitted it or did not know it.
   */
  abstract @Nullable Object absent();

  /** Returns the value of this component in the record {@code owner}, boxed if necessary. */
  final @Nullable Object of(Object owner) throws Throwable {
    return (Object) boxing.get().invokeExact(owner);
  }

  /** Returns whether the given value would be encoded, as opposed to omitted as the default. */
  boolean isWritten(@Nullable Object value) {
    return !Objects.equals(value, absent());
  }

  /**
   * Converts the record component's value to a form that older nodes can read. See {@link
   * ValueCodec#atLevel}.
   *
   * @param known a previous value that these nodes can already read, or null
   * @param level the feature level that the older nodes support
   */
  @Nullable Object atLevel(@Nullable Object value, @Nullable Object known, int level) {
    return value;
  }

  /**
   * Returns whether this record component can hold data that nodes at an older feature level cannot
   * read. A feature level is a version of the stored format. See {@link ValueCodec#hasNewer}.
   */
  boolean hasNewer(Set<ValueCodec> seen) {
    return false;
  }

  static final class OfBoolean extends Component {
    OfBoolean(String name, Supplier<MethodHandle> accessor) {
      super(name, accessor, boolean.class);
    }

    @Override
    boolean write(EncodeBuffer out, Object owner) throws Throwable {
      return (boolean) accessor.get().invokeExact(owner);
    }

    @Override
    Object read(Input in) {
      return true;
    }

    @Override
    Object absent() {
      return false;
    }
  }

  static final class OfInt extends Component {
    OfInt(String name, Supplier<MethodHandle> accessor) {
      super(name, accessor, int.class);
    }

    @Override
    boolean write(EncodeBuffer out, Object owner) throws Throwable {
      int value = (int) accessor.get().invokeExact(owner);
      if (value != 0) {
        out.writeZigzag(value);
      }
      return value != 0;
    }

    @Override
    Object read(Input in) {
      return in.readInt();
    }

    @Override
    Object absent() {
      return 0;
    }
  }

  static final class OfLong extends Component {
    OfLong(String name, Supplier<MethodHandle> accessor) {
      super(name, accessor, long.class);
    }

    @Override
    boolean write(EncodeBuffer out, Object owner) throws Throwable {
      long value = (long) accessor.get().invokeExact(owner);
      if (value != 0) {
        out.writeZigzag(value);
      }
      return value != 0;
    }

    @Override
    Object read(Input in) {
      return in.readZigzag();
    }

    @Override
    Object absent() {
      return 0L;
    }
  }

  static final class OfDouble extends Component {
    OfDouble(String name, Supplier<MethodHandle> accessor) {
      super(name, accessor, double.class);
    }

    @Override
    boolean write(EncodeBuffer out, Object owner) throws Throwable {
      double value = (double) accessor.get().invokeExact(owner);
      boolean present = Double.doubleToRawLongBits(value) != 0; // Comparing bits preserves -0.0.
      if (present) {
        out.writeDouble(value);
      }
      return present;
    }

    @Override
    Object read(Input in) {
      return in.readDouble();
    }

    @Override
    Object absent() {
      return 0.0;
    }
  }

  static final class OfReference extends Component {
    private final ValueCodec codec;

    OfReference(String name, Supplier<MethodHandle> accessor, ValueCodec codec) {
      super(name, accessor, Object.class);
      this.codec = codec;
    }

    @Override
    boolean write(EncodeBuffer out, Object owner) throws Throwable {
      Object value = (Object) accessor.get().invokeExact(owner);
      if (codec.isAbsent(value)) {
        return false;
      }
      codec.writeComponent(out, value);
      return true;
    }

    @Override
    boolean isWritten(@Nullable Object value) {
      return !codec.isAbsent(value);
    }

    @Override
    @Nullable Object atLevel(@Nullable Object value, @Nullable Object known, int level) {
      return value == null ? null : codec.atLevel(value, known, level);
    }

    @Override
    boolean hasNewer(Set<ValueCodec> seen) {
      return codec.hasNewer(seen);
    }

    @Override
    @Nullable Object read(Input in) {
      return codec.readComponent(in);
    }

    @Override
    @Nullable Object absent() {
      return codec.absent();
    }
  }
}
