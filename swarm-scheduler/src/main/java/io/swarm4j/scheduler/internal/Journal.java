package io.swarm4j.scheduler.internal;

/**
 * A ring buffer of the {@link NodeTable} indexes of recently changed nodes. Caches use it to update
 * themselves incrementally when they are next read.
 */
final class Journal {
  private final int[] ring;
  private long end;

  /**
   * Creates a journal that keeps the last {@code size} entries. The size must be a power of two.
   */
  Journal(int size) {
    ring = new int[size];
  }

  void add(int number) {
    ring[(int) end++ & ring.length - 1] = number;
  }

  /** Returns the position after the last entry, which increases with every change. */
  long end() {
    return end;
  }

  /** Checks whether all entries from {@code position} onwards are still in the buffer. */
  boolean keeps(long position) {
    return end - position <= ring.length;
  }

  int at(long position) {
    return ring[(int) position & ring.length - 1];
  }
}
