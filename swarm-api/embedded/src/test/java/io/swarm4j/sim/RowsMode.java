package io.swarm4j.sim;

import java.util.ArrayList;
import java.util.List;

/**
 * The modes of the randomized checker of volumes, each of which draws its own mix of operations.
 */
enum RowsMode {
  /** All operations, and in four of five seeds the stack, the migration job and further readers. */
  OPERATIONS,
  /** Frequent restores, releases and drains. */
  RESTORES,
  /** Frequent restores, releases and drains beside the stack, the migration job and readers. */
  RESTORES_WITH_NEIGHBORS,
  /** Frequent restores during which machines are off, so that copies diverge. */
  LATE_NODES,
  /** Scaling and pruning while the node of a database is unavailable. */
  OUTAGES;

  /** Prepares a run of any mode but {@link #OUTAGES}. */
  DatabaseOperations open(int seed, int keptTrace) {
    return switch (this) {
      case OPERATIONS -> new DatabaseOperations(seed, keptTrace, seed % 5 != 0);
      case RESTORES -> new DatabaseOperations(seed, keptTrace, false).withFrequentRestores();
      case RESTORES_WITH_NEIGHBORS ->
          new DatabaseOperations(seed, keptTrace, true).withFrequentRestores();
      case LATE_NODES -> new DatabaseOperations(seed, keptTrace, false).withLateNodes();
      case OUTAGES -> throw new IllegalStateException("OutageOperations runs this mode");
    };
  }

  /**
   * The result of one run.
   *
   * @param trace the most recent lines of the simulator's trace
   * @param startsOnData how often a task has started on confirmed rows
   * @param hasJudgedWait whether a task has waited long enough for its wait to be judged
   */
  record Result(List<String> flaws, List<String> trace, int startsOnData, boolean hasJudgedWait) {}

  /** Makes one run. An exception counts as a flaw. */
  Result run(int seed, int keptTrace) {
    List<String> flaws = new ArrayList<>();
    try (DatabaseOperations operations = open(seed, keptTrace)) {
      attempt(operations::run, flaws);
      operations.rows.flaws.forEach((flaw, what) -> flaws.add(flaw + ": " + what));
      return new Result(
          flaws,
          operations.sim.trace().newest(),
          operations.rows.startsOnData,
          operations.waits.hasJudged);
    }
  }

  private static void attempt(Runnable run, List<String> flaws) {
    try {
      run.run();
    } catch (InvariantViolation | RuntimeException failure) {
      flaws.add(failure.toString().lines().findFirst().orElseThrow());
    }
  }
}
