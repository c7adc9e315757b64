package io.swarm4j.orchestrator.internal;

/**
 * The phases of a {@link Rollout}, and the transitions between them.
 *
 * <p>A roll-out usually goes from {@link #REPLACING} through {@link #MONITORING} to {@link #ENDED}.
 * It can gain slots in any phase before the end, for example when a paused node is resumed. It then
 * replaces their tasks without changing its phase, and the next transition takes them into account.
 */
enum RolloutPhase {
  /** The roll-out is replacing tasks, or is waiting until it can. */
  REPLACING,

  /** Every slot has been processed, but no task with the new spec has run yet. */
  UNPROVEN,

  /** Every slot has been processed, and the roll-out completes after the monitor period. */
  MONITORING,

  /** The roll-out has completed, has failed or was stopped. It never leaves this phase. */
  ENDED;

  /**
   * Checks whether the roll-out still has to make progress. Only then does it report blocked slots,
   * and only then can it miss its progress deadline.
   */
  boolean awaitsProgress() {
    return this == REPLACING || this == UNPROVEN;
  }

  /**
   * Returns the phase after every slot has been processed.
   *
   * @param proven whether the new spec has been tested enough for the roll-out to complete
   */
  RolloutPhase afterLastSlot(boolean proven) {
    if (!awaitsProgress()) {
      return this;
    }
    return proven ? MONITORING : UNPROVEN;
  }

  /**
   * Returns the phase after the monitor period.
   *
   * @param complete false if the service has gained slots or unproven tasks during that period
   */
  RolloutPhase afterMonitoring(boolean complete) {
    if (this != MONITORING) {
      return this;
    }
    return complete ? ENDED : REPLACING;
  }
}
