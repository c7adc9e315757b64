package io.swarm4j.store.internal;

import io.swarm4j.model.Payload;
import io.swarm4j.model.StoredRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Converts the values of a {@link RecordKind} to and from bytes. A new kind uses {@link #encoded},
 * which is the only format that can gain a field. The other formats exist for released kinds.
 */
public interface RecordFormat<T> {
  /** Stores the bytes as they are. */
  RecordFormat<Payload> BYTES = of(value -> value, StoredRecord::value);

  /** Stores a text in UTF-8. */
  RecordFormat<String> TEXT =
      of(Payload::of, record -> new String(record.value().bytes(), StandardCharsets.UTF_8));

  Payload encode(T value);

  /** Decodes the value of a record. {@link RecordKind#read} adds the record's key to a failure. */
  T decode(StoredRecord record);

  static <T> RecordFormat<T> of(Function<T, Payload> encoder, Function<StoredRecord, T> decoder) {
    return new RecordFormat<>() {
      @Override
      public Payload encode(T value) {
        return encoder.apply(value);
      }

      @Override
      public T decode(StoredRecord record) {
        return decoder.apply(record);
      }
    };
  }

  /** Returns the format of the record codec. Add the type to the roots of StoredTypesTest. */
  static <T> RecordFormat<T> encoded(Class<T> type) {
    return of(value -> Encoded.of(type, value), record -> Encoded.read(type, record.value()));
  }

  /** Returns a format that stores the string form of each element on a line of its own. */
  static <E> RecordFormat<List<E>> lines(Function<String, E> parser) {
    return of(
        values -> Payload.of(String.join("\n", values.stream().map(String::valueOf).toList())),
        record -> TEXT.decode(record).lines().map(parser).toList());
  }

  /**
   * Returns a format that stores a value as fields with a separator between them. A field may be
   * empty, and must not contain the separator.
   *
   * @param separator one character that has no special meaning in a regular expression
   * @param parser creates the value from the record's name and the fields
   */
  static <T> RecordFormat<T> fields(
      String separator,
      Function<T, List<String>> toFields,
      BiFunction<String, List<String>, T> parser) {
    return of(
        value -> Payload.of(String.join(separator, toFields.apply(value))),
        record -> parser.apply(record.name(), List.of(TEXT.decode(record).split(separator, -1))));
  }
}
