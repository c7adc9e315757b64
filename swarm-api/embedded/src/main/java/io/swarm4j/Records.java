package io.swarm4j;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A typed key-value store for the program's own data, kept in the swarm's replicated state. An
 * instance gives access to the records of one kind in one scope. Obtain it from {@link
 * Swarm#records}.
 *
 * <pre>{@code
 * Records<String> plans = swarm.records("plan", Records.Codec.TEXT);
 * plans.put("acme", "basic");
 *
 * Records.Entry<String> current = plans.find("acme").orElseThrow();
 * plans.put("acme", current.version(), "premium"); // Fails if another writer came first.
 * }</pre>
 *
 * <p>Records are replicated among the managers, encrypted on disk and included in backups. They are
 * never sent to worker nodes, and their values never appear in the history or in log messages.
 *
 * <p>The name of a record has 1 to 255 characters and is case-sensitive. An encoded value may have
 * up to 64 KiB. Methods throw {@link io.swarm4j.model.InvalidSpecException} if a name or value
 * violates these limits, or if the codec fails. Each write is a separate transaction and blocks
 * until it is committed. Use {@link Swarm#transact} to combine several writes.
 *
 * <p>Implementations are thread-safe. See {@code docs/records.md} in the manual.
 *
 * @param <T> the type of the values
 * @since 0.3.0
 */
public interface Records<T> {

  /**
   * Converts the values of records to bytes and back. A codec is called on arbitrary threads, so it
   * must be thread-safe. It must also be able to decode the values that earlier versions of the
   * program have stored.
   *
   * @param <T> the type of the values
   */
  interface Codec<T> {
    /** A codec that stores strings as UTF-8. */
    Codec<String> TEXT =
        of(
            text -> text.getBytes(StandardCharsets.UTF_8),
            bytes -> new String(bytes, StandardCharsets.UTF_8));

    /**
     * Converts a value to the bytes that are stored.
     *
     * @param value the value to encode
     * @return the encoded value, which may have up to 64 KiB
     * @throws Exception if the value cannot be encoded; the write then fails with an {@link
     *     io.swarm4j.model.InvalidSpecException}
     */
    byte[] encode(T value) throws Exception;

    /**
     * Converts stored bytes back to a value.
     *
     * @param bytes the stored bytes
     * @return the decoded value, which must not be null
     * @throws Exception if the bytes cannot be decoded; the read then fails with an {@link
     *     io.swarm4j.model.InvalidSpecException}
     */
    T decode(byte[] bytes) throws Exception;

    /**
     * Returns a codec that delegates to two functions.
     *
     * @param <T> the type of the values
     * @param encode a function that converts a value to bytes
     * @param decode a function that converts bytes to a value
     * @return the codec
     */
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
   * A record together with the version at which it was read. The {@code toString()} method omits
   * the value.
   *
   * @param <T> the type of the value
   * @param name the name of the record
   * @param value the decoded value
   * @param version the revision at which the record was last written
   */
  record Entry<T>(String name, T value, long version) {
    @Override
    public String toString() {
      return name + " at version " + version;
    }
  }

  /** {@return the kind of these records, as it was passed to {@link Swarm#records}} */
  String kind();

  /**
   * Returns the value of a record that must exist.
   *
   * @param name the name of the record
   * @return the decoded value
   * @throws io.swarm4j.model.NotFoundException if there is no such record
   */
  T get(String name);

  /**
   * Looks up a record together with its version.
   *
   * @param name the name of the record
   * @return the record, or empty if it does not exist
   */
  Optional<Entry<T>> find(String name);

  /** {@return all records of this kind, sorted by name} */
  List<Entry<T>> list();

  /**
   * Creates or replaces a record, regardless of its current version.
   *
   * @param name the name of the record
   * @param value the value to store
   * @return the new version of the record
   */
  long put(String name, T value);

  /**
   * Writes a record only if it still has the expected version. This is a compare-and-set operation.
   *
   * @param name the name of the record
   * @param version the version that the caller has read, or 0 if the record must not exist yet
   * @param value the value to store
   * @return the new version of the record
   * @throws io.swarm4j.model.ConflictException if the record has a different version
   */
  long put(String name, long version, T value);

  /**
   * Removes a record and the objects that it {@linkplain SwarmTransaction.Written#ownedBy owns}.
   * This method does nothing if the record does not exist.
   *
   * @param name the name of the record
   */
  void remove(String name);

  /**
   * Removes a record and the objects that it {@linkplain SwarmTransaction.Written#ownedBy owns},
   * but only if the record still has the expected version.
   *
   * @param name the name of the record
   * @param version the version that the caller has read
   * @throws io.swarm4j.model.ConflictException if the record has a different version
   */
  void remove(String name, long version);

  /**
   * Reports every existing record of this kind to a listener, and then reports each change.
   *
   * <p>The initial reports reflect every write that was confirmed before this call. To ensure that,
   * this method waits up to two seconds for the local manager to catch up with the leader. If
   * catching up takes longer, the method returns and the reports begin later. If the listener
   * throws an exception or error, it is logged and the watch continues.
   *
   * <p>A listener that has fallen too far behind receives the difference to the current state
   * instead of every change, so a map that the listener maintains always becomes correct again. A
   * value that cannot be decoded is logged and skipped.
   *
   * @param listener receives the name and the new value of a record, or an empty value if the
   *     record was removed; it is called in order on a thread of the swarm, and a slow listener
   *     delays only its own notifications
   * @return a handle that stops the watch when it is closed
   */
  AutoCloseable watch(BiConsumer<String, Optional<T>> listener);
}
