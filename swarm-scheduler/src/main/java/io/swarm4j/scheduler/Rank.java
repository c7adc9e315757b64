package io.swarm4j.scheduler;

/**
 * Packs the sort key of the spread strategy into one {@code long}, where a lower value is better.
 * In order of significance, the key consists of a node's recent failures if there are many, its
 * tasks of the service, its total tasks, and its pseudo-random position.
 */
final class Rank {
  /**
   * The largest value of the 19-bit fields of a rank. These fields hold a node's two task counts
   * and its position in the tie-breaking order.
   */
  static final int MAX_COUNT = (1 << 19) - 1;

  static final int MAX_FAILURES = 63;

  private static final int FAILURES_SHIFT = 57;
  private static final int SERVICE_SHIFT = 38;
  private static final int TASKS_SHIFT = 19;

  private Rank() {}

  static long of(int failures, int tasksOfService, int tasks, int position) {
    return (long) Math.min(failures, MAX_FAILURES) << FAILURES_SHIFT
        | (long) Math.min(tasksOfService, MAX_COUNT) << SERVICE_SHIFT
        | (long) Math.min(tasks, MAX_COUNT) << TASKS_SHIFT
        | position;
  }

  static int position(long rank) {
    return (int) rank & MAX_COUNT;
  }

  static int failures(long rank) {
    return (int) (rank >>> FAILURES_SHIFT);
  }
}
