package io.swarm4j.store.internal.codec;

import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the values of one type. */
abstract class ValueCodec {

  abstract void write(EncodeBuffer out, Object value);

  abstract Object read(Input in);

  /**
   * Converts a value so that nodes with the given feature level can read it. A feature level
   * identifies the kinds of data that a version of this library understands. Returns the value
   * itself if it needs no conversion.
   *
   * @param known an earlier version of the value that is already valid at that level, or null. The
   *     parts that {@code value} shares with it are not checked again
   * @throws LevelMark.Failure if a part of the value cannot be expressed at that level
   */
  Object atLevel(Object value, @Nullable Object known, int level) {
    return value;
  }

  /**
   * Returns whether values of this type can contain something that older feature levels do not
   * support.
   *
   * @param seen the codecs that have already been visited, which stops the recursion for recursive
   *     types
   */
  boolean hasNewer(Set<ValueCodec> seen) {
    return false;
  }

  /** Returns the default value that a record component of this type gets if it was omitted. */
  @Nullable Object absent() {
    return null;
  }

  /** Returns whether a record component with the given value is omitted from the encoding. */
  boolean isAbsent(@Nullable Object value) {
    return value == null;
  }

  /**
   * Encodes the value of a record component. This method is not called if {@link #isAbsent} returns
   * true for the value, because the encoding omits such components.
   */
  void writeComponent(EncodeBuffer out, @Nullable Object value) {
    write(out, Objects.requireNonNull(value));
  }

  /** Reads the value of a record component that is present in the input. */
  @Nullable Object readComponent(Input in) {
    return read(in);
  }
}
