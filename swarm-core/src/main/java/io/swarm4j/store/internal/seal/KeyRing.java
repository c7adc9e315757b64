package io.swarm4j.store.internal.seal;

import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.time.Chance;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An immutable set of a swarm's numbered data keys. The newest key is used for encryption, and all
 * keys can be used for decryption.
 *
 * <p>All managers have the same keys, because data that one manager encrypts is replicated to the
 * others.
 */
public final class KeyRing {
  /** Length of a key, in bytes. */
  static final int KEY_BYTES = 32;

  private static final int ENTRY_BYTES = Integer.BYTES + KEY_BYTES;

  private final SortedMap<Integer, byte[]> keys;

  KeyRing(SortedMap<Integer, byte[]> keys) {
    this.keys = keys;
  }

  /** Creates a ring with one random key. */
  public static KeyRing create(Chance secure) {
    return new KeyRing(new TreeMap<>()).withNewKey(secure);
  }

  /** Returns a copy with an additional random key, which becomes the encryption key. */
  public KeyRing withNewKey(Chance secure) {
    SortedMap<Integer, byte[]> more = new TreeMap<>(keys);
    more.put(keys.isEmpty() ? 1 : keys.lastKey() + 1, randomKey(secure));
    return new KeyRing(more);
  }

  /**
   * Returns a copy without the keys whose number is lower than {@code oldest}. The newest key is
   * always kept.
   */
  public KeyRing from(int oldest) {
    return new KeyRing(new TreeMap<>(keys.tailMap(Math.min(oldest, newest()))));
  }

  /**
   * Parses a ring from the result of {@link #toBytes}.
   *
   * @throws CorruptDataException if the array does not have a valid length
   */
  public static KeyRing parse(byte[] bytes) {
    if (bytes.length == 0 || bytes.length % ENTRY_BYTES != 0) {
      throw new CorruptDataException(
          "the key ring has "
              + bytes.length
              + " bytes, but its length must be a positive multiple of "
              + ENTRY_BYTES);
    }
    SortedMap<Integer, byte[]> keys = new TreeMap<>();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    while (in.hasRemaining()) {
      int number = in.getInt();
      byte[] key = new byte[KEY_BYTES];
      in.get(key);
      keys.put(number, key);
    }
    return new KeyRing(keys);
  }

  /**
   * Returns the keys as unencrypted bytes, for transfer to a new manager. Send them only over a
   * confidential channel.
   */
  public byte[] toBytes() {
    ByteBuffer out = ByteBuffer.allocate(keys.size() * ENTRY_BYTES);
    keys.forEach((number, key) -> out.putInt(number).put(key));
    return out.array();
  }

  static byte[] randomKey(Chance secure) {
    ByteBuffer key = ByteBuffer.allocate(KEY_BYTES);
    while (key.hasRemaining()) {
      key.putLong(secure.nextLong());
    }
    return key.array();
  }

  /** Returns the number of the newest key, which is used for encryption. */
  public int newest() {
    return keys.lastKey();
  }

  /** Returns a ring that contains only the newest key. */
  public KeyRing newestOnly() {
    return from(newest());
  }

  /**
   * Returns the union of this ring and another ring. If both have a key with the same number, this
   * ring's key is kept.
   */
  public KeyRing and(KeyRing more) {
    SortedMap<Integer, byte[]> all = new TreeMap<>(more.keys);
    all.putAll(keys);
    return new KeyRing(all);
  }

  /** Returns whether this ring has a key with the given number. */
  public boolean has(int number) {
    return keys.containsKey(number);
  }

  /** Returns the numbers of all keys, in ascending order. */
  public List<Integer> numbers() {
    return List.copyOf(keys.keySet());
  }

  /** Creates a ring whose only key is the given externally stored key. */
  public static KeyRing of(UnlockKey key) {
    return new KeyRing(new TreeMap<>(Map.of(1, key.bytes())));
  }

  /**
   * Returns the key with the given number.
   *
   * @throws CorruptDataException if this ring does not have that key
   */
  byte[] key(int number) {
    byte[] key = keys.get(number);
    if (key == null) {
      throw new CorruptDataException(
          "data key "
              + number
              + " is not on the key ring, which has "
              + keys.keySet()
              + "; use the key file of a manager of the same swarm");
    }
    return key;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof KeyRing ring && Arrays.equals(toBytes(), ring.toBytes());
  }

  @Override
  public int hashCode() {
    return keys.keySet().hashCode();
  }

  @Override
  public String toString() {
    return "KeyRing" + keys.keySet();
  }
}
