package io.swarm4j;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The program's own records of one kind in one scope. They are replicated among the managers,
 * encrypted on disk and part of backups, and never reach workers, the history or the log.
 * Thread-safe.
 *
 * <p>A name has 1 to 255 characters, and is case-sensitive; an encoded value has at most 64 KiB.
 * Each write here is a transaction of its own; {@link Swarm#transact} combines several.
 *
 * @param <T> the type of their values
 */
public interface Records<T> {

  /**
   * Turns values into bytes and back. It is called on any thread, and must decode what earlier
   * versions of the program have stored.
   */
  interface Codec<T> {
    /** Text in UTF-8. */
    Codec<String> TEXT =
        of(
            text -> text.getBytes(StandardCharsets.UTF_8),
            bytes -> new String(bytes, StandardCharsets.UTF_8));

    byte[] encode(T value) throws Exception;

    T decode(byte[] bytes) throws Exception;

    /** A codec of two functions. */
    static <T> Codec<T> of(Function<T, byte[]> encode, Function<byte[], T> decode) {
      return new Codec<>() {
        @Override
        public byte[] encode(T value) {
          return encode.apply(value);
        }

        @Override
        public T decode(byte[] bytes) {
          return decode.apply(bytes);
        }
      };
    }
  }

  /**
   * A record as it was read. Its text form hides the value.
   *
   * @param version the revision at which it was last written
   */
  record Entry<T>(String name, T value, long version) {
    @Override
    public String toString() {
      return name + " at version " + version;
    }
  }

  /** The kind of these records. */
  String kind();

  /**
   * The value of a record.
   *
   * @throws io.swarm4j.model.NotFoundException if there is none
   */
  T get(String name);

  /** A record with its version; empty if there is none. */
  Optional<Entry<T>> find(String name);

  /** All of them, by name. */
  List<Entry<T>> list();

  /**
   * Creates or replaces a record.
   *
   * @return its new version
   */
  long put(String name, T value);

  /**
   * Compare-and-set: writes a record if it is still at the version that the caller has seen.
   *
   * @param version 0 if the record must not exist
   * @return its new version
   * @throws io.swarm4j.model.ConflictException if it is at another version
   */
  long put(String name, long version, T value);

  /** Removes a record, if there is one, and what it owns. */
  void remove(String name);

  /**
   * Removes a record and what it owns, if it is still at the version that the caller has seen.
   *
   * @throws io.swarm4j.model.ConflictException if it is at another version
   */
  void remove(String name, long version);

  /**
   * Reports each record that exists, and then each change, with an empty value for a removal. A
   * listener that has fallen behind gets the difference to the current state, so a map that it
   * fills does not stay wrong. A value that cannot be decoded is logged and skipped.
   *
   * @param listener called in order on a thread of the swarm; a slow one delays only itself
   * @return ends the watch
   */
  AutoCloseable watch(BiConsumer<String, Optional<T>> listener);
}
