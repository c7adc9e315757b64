package io.swarm4j.scheduler.internal;

/**
 * A sparse map from small non-negative integers to positive counts.
 *
 * <p>It is an open-addressing hash table. Each {@code long} entry holds {@code key + 1} in its
 * upper half and the count in its lower half, and 0 marks a free entry.
 */
final class IntCounts {
  private static final int SMALLEST = 8;

  private long[] table = new long[SMALLEST];
  private int size;

  int get(int key) {
    long[] t = table;
    int mask = t.length - 1;
    for (int at = home(key, mask); t[at] != 0; at = at + 1 & mask) {
      if (key(t[at]) == key) {
        return (int) t[at];
      }
    }
    return 0;
  }

  /** Increments the count of a key, and returns the new count. */
  int increment(int key) {
    long[] t = table;
    int mask = t.length - 1;
    int at = home(key, mask);
    for (; t[at] != 0; at = at + 1 & mask) {
      if (key(t[at]) == key) {
        return (int) ++t[at];
      }
    }
    t[at] = (long) (key + 1) << 32 | 1;
    if (++size > (t.length >> 1) + (t.length >> 2)) {
      grow();
    }
    return 1;
  }

  /**
   * Decrements the count of a key, and returns the new count. A key whose count reaches 0 is
   * removed.
   */
  int decrement(int key) {
    int mask = table.length - 1;
    for (int at = home(key, mask); table[at] != 0; at = at + 1 & mask) {
      if (key(table[at]) == key) {
        int left = (int) --table[at];
        if (left == 0) {
          free(at);
        }
        return left;
      }
    }
    throw new IllegalStateException("nothing was counted for " + key);
  }

  /** Removes a key and its count. */
  void remove(int key) {
    int mask = table.length - 1;
    for (int at = home(key, mask); table[at] != 0; at = at + 1 & mask) {
      if (key(table[at]) == key) {
        free(at);
        return;
      }
    }
  }

  int size() {
    return size;
  }

  /** Returns the size of the hash table, for iterating with {@link #keyAt} and {@link #countAt}. */
  int places() {
    return table.length;
  }

  /** Returns the key at an index of the hash table, or -1 if that entry is free. */
  int keyAt(int place) {
    return key(table[place]);
  }

  int countAt(int place) {
    return (int) table[place];
  }

  private void free(int hole) {
    int mask = table.length - 1;
    size--;
    for (int at = hole + 1 & mask; table[at] != 0; at = at + 1 & mask) {
      int home = home(key(table[at]), mask);
      // The hole is on this entry's probe path, so shift the entry back.
      if ((at - home & mask) >= (at - hole & mask)) {
        table[hole] = table[at];
        hole = at;
      }
    }
    table[hole] = 0;
  }

  private void grow() {
    long[] old = table;
    table = new long[old.length * 2];
    int mask = table.length - 1;
    for (long entry : old) {
      if (entry != 0) {
        int at = home(key(entry), mask);
        while (table[at] != 0) {
          at = at + 1 & mask;
        }
        table[at] = entry;
      }
    }
  }

  private static int key(long entry) {
    return (int) (entry >>> 32) - 1;
  }

  private static int home(int key, int mask) {
    int h = key * 0x9E3779B1;
    return (h ^ h >>> 15) & mask;
  }
}
