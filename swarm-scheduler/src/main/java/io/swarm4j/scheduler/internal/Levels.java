package io.swarm4j.scheduler.internal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Groups all nodes by their number of tasks, which is called their level. Each level has a bit set
 * of its nodes, indexed by a node's position in the tie-breaking order.
 *
 * <p>The spread strategy prefers nodes with fewer tasks. Iterating over the levels in ascending
 * order, and over the bits of each level, therefore visits the best nodes first. Few levels are in
 * use at a time, because n nodes with different task counts have at least about n²/2 tasks in
 * total.
 */
final class Levels {
  private final List<long[]> spare = new ArrayList<>();
  private long[] @Nullable [] sets = new long[64][];
  private int[] sizes = new int[64];
  private long[] inUse = new long[1];
  private int used;
  private int words;

  void reset(int newWords) {
    words = newWords;
    spare.clear();
    Arrays.fill(sets, null);
    Arrays.fill(sizes, 0);
    Arrays.fill(inUse, 0);
    used = 0;
  }

  void add(int position, int level) {
    if (level >= sets.length) {
      int length = Integer.highestOneBit(level) * 2;
      sets = Arrays.copyOf(sets, length);
      sizes = Arrays.copyOf(sizes, length);
      inUse = Arrays.copyOf(inUse, length >>> 6);
    }
    long[] set = sets[level];
    if (set == null) {
      set = spare.isEmpty() ? new long[words] : spare.removeLast();
      sets[level] = set;
      Bits.set(inUse, level, true);
      used++;
    }
    Bits.set(set, position, true);
    sizes[level]++;
  }

  void remove(int position, int level) {
    long[] set = at(level);
    Bits.set(set, position, false);
    if (--sizes[level] == 0) {
      sets[level] = null;
      spare.add(set);
      Bits.set(inUse, level, false);
      used--;
    }
  }

  /**
   * Returns the number of levels that contain a node. A level groups the nodes that have the same
   * number of tasks.
   */
  int used() {
    return used;
  }

  /**
   * Returns the lowest task count at or above {@code level} that some node has, or -1 if there is
   * none.
   */
  int next(int level) {
    for (int word = level >>> 6; word < inUse.length; word++) {
      long bits = inUse[word] & (word == level >>> 6 ? -1L << level : -1L);
      if (bits != 0) {
        return word << 6 | Long.numberOfTrailingZeros(bits);
      }
    }
    return -1;
  }

  /**
   * Returns the nodes that have exactly {@code level} tasks, as a bit set that is indexed by each
   * node's position in the {@link NodeTable}.
   *
   * @throws IllegalStateException if no node has that number of tasks
   */
  long[] at(int level) {
    long[] set = sets[level];
    if (set == null) {
      throw new IllegalStateException("no node has " + level + " tasks");
    }
    return set;
  }
}
