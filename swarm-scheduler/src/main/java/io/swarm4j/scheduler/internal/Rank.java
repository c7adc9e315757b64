package io.swarm4j.scheduler.internal;

/**
 * Packs the criteria by which the scheduler compares nodes into one {@code long}. When it spreads
 * tasks, the scheduler prefers the node with the lowest value. The criteria are, from most to least
 * significant:
 *
 * <ol>
 *   <li>The number of recent task failures on the node, which counts only if it is high.
 *   <li>The number of tasks of the service on the node.
 *   <li>The total number of tasks on the node.
 *   <li>The node's position in a pseudo-random order, which breaks ties.
 * </ol>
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
