package io.swarm4j.store.internal.collections;

import org.jspecify.annotations.Nullable;

/**
 * An inner node of a {@link HashTrie}. It has two bitmaps over 64 slots, and an array that stores
 * only the occupied slots.
 *
 * <p>{@code content} starts with the entries that are alone in their slot ({@code dataMap}),
 * followed by the subtrees of the slots with several entries ({@code childMap}). Both parts are in
 * slot order. The fields change only while a {@link TrieEdit} owns the node, which is before any
 * reader can see it.
 */
final class TrieNode {
  long dataMap;
  long childMap;
  Object[] content;

  /**
   * The token of the {@link TrieEdit} that may modify this node in place. Tokens are compared by
   * identity.
   */
  final @Nullable Object owner;

  TrieNode(long dataMap, long childMap, Object[] content, @Nullable Object owner) {
    this.dataMap = dataMap;
    this.childMap = childMap;
    this.content = content;
    this.owner = owner;
  }

  int dataIndex(long bit, int width) {
    return width * Long.bitCount(dataMap & (bit - 1));
  }

  int childIndex(long bit, int width) {
    return width * Long.bitCount(dataMap) + Long.bitCount(childMap & (bit - 1));
  }
}
