package io.swarm4j.store.internal.collections;

import io.swarm4j.model.TaskId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Lookup operations of the hash trie that backs {@link PersistentMap} and {@link PersistentSet}.
 *
 * <p>The trie consumes the mixed hash of a key from the most significant bit downwards, six bits
 * per level. A subtree is either:
 *
 * <ul>
 *   <li>a <em>bucket</em>, which is an {@code Object[]} of at most {@link #BUCKET_LIMIT} entries in
 *       unsigned order of their mixed hashes (it holds more only if all 32 bits are equal), or
 *   <li>a {@link TrieNode}, if the subtree has more entries than that.
 * </ul>
 *
 * <p>An entry takes {@code width} array elements: the key and the value in a map, or only the key
 * in a set. The number of entries determines the form of a subtree, so tries with equal contents
 * have the same shape regardless of how they were built. Because slots are taken from the top of
 * the hash, a traversal visits entries in unsigned order of their mixed hashes.
 *
 * <p>Buckets keep the trie small. Most entries of a large trie are at the lowest level, with a few
 * entries per slot, where a full node would use more memory than the entries themselves.
 */
final class HashTrie {
  static final int BUCKET_LIMIT = 8;
  static final int BITS_PER_LEVEL = 6;
  static final int HASH_BITS = 32;
  static final Object[] EMPTY = new Object[0];

  private static final int SLOT_SHIFT = HASH_BITS - BITS_PER_LEVEL;

  private HashTrie() {}

  /**
   * Returns the hash that determines a key's position in the trie. It is a bijection of {@code
   * hashCode()} that mixes the low bits into the high bits, so distinct hash codes stay distinct
   * and weak hash codes are spread out.
   *
   * <p>For a task id, the hash is {@link TaskId#locality}, which has adjacent values for tasks that
   * were created together. Such tasks then share trie paths, so a transaction that writes them
   * copies each path only once.
   */
  static int hash(Object key) {
    if (key instanceof TaskId id) {
      return id.locality();
    }
    int h = key.hashCode() * 0x9E3779B1;
    h ^= h >>> 15;
    return h * 0x85EBCA6B;
  }

  /**
   * Returns a bit mask that selects the position of a hash within one trie node.
   *
   * @param depth the number of leading hash bits that the levels above that trie node have already
   *     used
   */
  static long slotBit(int hash, int depth) {
    return 1L << ((hash << depth) >>> SLOT_SHIFT);
  }

  /**
   * Looks up a key, and returns its value (in a map) or the stored key (in a set). Returns null if
   * the key is absent.
   */
  static @Nullable Object get(Object root, int width, Object key) {
    Objects.requireNonNull(key, "key");
    int hash = hash(key);
    Object at = root;
    while (at instanceof TrieNode node) {
      long bit = 1L << (hash >>> SLOT_SHIFT);
      hash <<= BITS_PER_LEVEL;
      if ((node.dataMap & bit) != 0) {
        int i = node.dataIndex(bit, width);
        return key.equals(node.content[i]) ? node.content[i + width - 1] : null;
      }
      if ((node.childMap & bit) == 0) {
        return null;
      }
      at = node.content[node.childIndex(bit, width)];
    }
    Object[] bucket = (Object[]) at;
    int i = find(bucket, width, key, hash);
    return i < 0 ? null : bucket[i + width - 1];
  }

  /**
   * Returns the array index of the key's entry in a bucket, or -1 if the key is absent.
   *
   * <p>Dereferencing a stored key is likely to miss the CPU cache, so this method first compares
   * references, which often finds the key. Otherwise it searches outwards from a position estimated
   * from the hash. The estimate is good because entries are sorted by hash and hashes are evenly
   * distributed.
   *
   * @param hashBelow the bits of the mixed hash that the path to the bucket has not consumed,
   *     shifted to the most significant position
   */
  @SuppressWarnings("ReferenceEquality")
  static int find(Object[] bucket, int width, Object key, int hashBelow) {
    int length = bucket.length;
    for (int i = 0; i < length; i += width) {
      if (bucket[i] == key) {
        return i;
      }
    }
    int guess = width * (int) (((hashBelow >>> 1) * (long) (length >> (width - 1))) >>> 31);
    if (guess < length && key.equals(bucket[guess])) {
      return guess;
    }
    for (int up = guess + width, down = guess - width; up < length || down >= 0; ) {
      if (up < length && key.equals(bucket[up])) {
        return up;
      }
      if (down >= 0 && key.equals(bucket[down])) {
        return down;
      }
      up += width;
      down -= width;
    }
    return -1;
  }
}
