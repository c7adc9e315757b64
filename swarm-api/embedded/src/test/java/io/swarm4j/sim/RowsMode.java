package io.swarm4j.sim;

import io.swarm4j.sim.DatabaseOperations.Step;
import java.util.ArrayList;
import java.util.List;

/** The modes of the randomized checker of volumes, each of which favors some of the operations. */
enum RowsMode {
  /** All operations with equal probability. */
  OPERATIONS,
  /** Replicas, renames, updates and partitions, which could start a second server. */
  SERVERS,
  /** Scaling, moves and releases while nodes or their disks are unavailable. */
  OUTAGES,
  /** Restores that lose moves and releases, and during which machines are off or cut off. */
  RESTORES;

  /**
   * The result of one run.
   *
   * @param trace the most recent lines of the simulator's trace
   * @param startsOnData how often a task has started on confirmed rows
   * @param remedies how many waits the operator had to end
   */
  record Result(List<String> flaws, List<String> trace, int startsOnData, int remedies) {}

  /** Returns the operations from which half of the steps are drawn. */
  List<Step> favored() {
    return switch (this) {
      case OPERATIONS -> List.of(Step.values());
      case SERVERS ->
          List.of(Step.SCALE, Step.RECREATE, Step.RENAME, Step.UPDATE, Step.PARTITION, Step.HEAL);
      case OUTAGES ->
          List.of(
              Step.POWER_CUT,
              Step.TOGGLE_DISK,
              Step.STOPGAP,
              Step.RESUME,
              Step.MOVE,
              Step.GIVE_UP,
              Step.HEAL);
      case RESTORES -> List.of(Step.RESTORE, Step.MOVE, Step.GIVE_UP, Step.POWER_CUT, Step.HEAL);
    };
  }

  /** Makes one run. An exception counts as a flaw. */
  Result run(int seed, int keptTrace) {
    List<String> flaws = new ArrayList<>();
    try (DatabaseOperations operations = new DatabaseOperations(this, seed, keptTrace)) {
      try {
        operations.run();
      } catch (InvariantViolation | RuntimeException failure) {
        flaws.add(failure.toString().lines().findFirst().orElseThrow());
      }
      operations.rows.flaws.forEach((flaw, what) -> flaws.add(flaw + ": " + what));
      return new Result(
          flaws,
          operations.sim.trace().newest(),
          operations.rows.startsOnData,
          operations.operator.remedies);
    }
  }
}
