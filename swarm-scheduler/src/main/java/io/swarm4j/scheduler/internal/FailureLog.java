package io.swarm4j.scheduler.internal;

import java.time.Duration;

/**
 * Counts the recent task failures of one service and spec version on each node, so that the
 * scheduler can avoid nodes on which the tasks keep failing.
 */
final class FailureLog {
  /**
   * The number of recent failures on a node at which the scheduler starts to prefer other nodes.
   */
  static final int FAILURE_THRESHOLD = 5;

  /** How long a failure counts against a node. */
  static final Duration WINDOW = Duration.ofMinutes(5);

  private final IntCounts recent = new IntCounts();
  private long[] times = new long[8];
  private int[] slots = new int[8];
  private int head;
  private int size;

  /**
   * Records that a task has failed on a node.
   *
   * @param slot the node's index in the {@link NodeTable}
   * @param at the time of the failure in epoch milliseconds, which should not be earlier than in
   *     the previous call
   */
  void add(int slot, long at) {
    if (size == times.length) {
      grow();
    }
    int tail = head + size++ & times.length - 1;
    times[tail] = at;
    slots[tail] = slot;
    recent.increment(slot);
  }

  /** Discards the failures that are older than {@link #WINDOW}. */
  void expire(long now) {
    while (size > 0 && times[head] <= now - WINDOW.toMillis()) {
      if (slots[head] >= 0) {
        recent.decrement(slots[head]);
      }
      head = head + 1 & times.length - 1;
      size--;
    }
  }

  /** Discards the recorded task failures of a node that was removed. */
  void forget(int slot) {
    for (int i = 0; i < size; i++) {
      int at = head + i & times.length - 1;
      if (slots[at] == slot) {
        slots[at] = -1;
      }
    }
    recent.remove(slot);
  }

  boolean isEmpty() {
    return recent.size() == 0;
  }

  /**
   * Returns the number of recent task failures on a node, for ranking the node. Fewer than {@link
   * #FAILURE_THRESHOLD} failures do not affect the rank, so the result is then 0.
   *
   * @param slot the index of the node in the {@link NodeTable}
   */
  int weighing(int slot) {
    int failures = recent.get(slot);
    return failures >= FAILURE_THRESHOLD ? failures : 0;
  }

  int recent(int slot) {
    return recent.get(slot);
  }

  /**
   * Returns the number of recent task failures on each node. The key is the node's index in the
   * {@link NodeTable}.
   */
  IntCounts byNode() {
    return recent;
  }

  private void grow() {
    long[] newTimes = new long[times.length * 2];
    int[] newSlots = new int[newTimes.length];
    for (int i = 0; i < size; i++) {
      newTimes[i] = times[head + i & times.length - 1];
      newSlots[i] = slots[head + i & times.length - 1];
    }
    times = newTimes;
    slots = newSlots;
    head = 0;
  }
}
