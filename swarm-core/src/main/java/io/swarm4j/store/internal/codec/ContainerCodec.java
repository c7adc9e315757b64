package io.swarm4j.store.internal.codec;

import org.jspecify.annotations.Nullable;

/**
 * The base class of the codecs for lists, sets and maps. A collection is encoded as a count,
 * followed by the elements. The count is the number of elements plus one, because zero stands for
 * null.
 *
 * <p>If a component of a record is an empty collection, the component is not written at all. Empty
 * is the most common value.
 */
abstract class ContainerCodec extends ValueCodec {

  abstract int size(Object container);

  abstract void writeElements(EncodeBuffer out, Object container);

  abstract Object readElements(Input in, int size);

  @Override
  abstract Object absent();

  @Override
  final void write(EncodeBuffer out, Object value) {
    Object distinct = withDistinctKeys(value);
    out.writeVarint(size(distinct) + 1L);
    writeElements(out, distinct);
  }

  /** Returns the container with only one of any keys that become equal in UTF-8. */
  Object withDistinctKeys(Object container) {
    return container;
  }

  /**
   * Checks whether a decoded key may occur twice in undamaged data. Versions before 0.9.0 wrote all
   * keys that differed only in unpaired surrogates, each of which became a question mark.
   */
  static boolean mayRepeat(Object key) {
    return key instanceof String text && text.contains("?");
  }

  @Override
  final Object read(Input in) {
    return requireElement(readComponent(in));
  }

  @Override
  final boolean isAbsent(@Nullable Object value) {
    return value != null && size(value) == 0;
  }

  @Override
  final void writeComponent(EncodeBuffer out, @Nullable Object value) {
    if (value == null) {
      out.writeVarint(0);
    } else {
      write(out, value);
    }
  }

  @Override
  final @Nullable Object readComponent(Input in) {
    int size = in.readLengthOrNull();
    return size < 0 ? null : readElements(in, size);
  }

  static Object requireElement(@Nullable Object element) {
    if (element == null) {
      throw new CodecFailure("a collection contains a null element");
    }
    return element;
  }
}
