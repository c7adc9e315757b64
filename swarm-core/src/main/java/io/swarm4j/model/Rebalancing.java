package io.swarm4j.model;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The status of a swarm's most recent rebalancing, which moves tasks from nodes with many tasks to
 * nodes with few.
 *
 * @param since the time at which the rebalancing was requested
 * @param ended the time at which the rebalancing finished, or null while it is in progress
 * @param moved the number of tasks that have moved so far
 * @param message the reason why the rebalancing is waiting or stopped early, or an empty string
 * @since 0.2.0
 */
public record Rebalancing(Instant since, @Nullable Instant ended, int moved, String message) {

  /**
   * {@return the status of a rebalancing that has just started}
   *
   * @param since the time at which the rebalancing was requested
   */
  public static Rebalancing begun(Instant since) {
    return new Rebalancing(since, null, 0, "");
  }

  /** {@return whether the rebalancing is still in progress} */
  public boolean isUnderWay() {
    return ended == null;
  }

  /**
   * {@return a copy of this status with updated progress}
   *
   * @param nowMoved the total number of tasks that have moved so far
   * @param newMessage the reason why the rebalancing is waiting, or an empty string
   */
  public Rebalancing withProgress(int nowMoved, String newMessage) {
    return new Rebalancing(since, ended, nowMoved, newMessage);
  }

  /**
   * {@return a copy of this status that is marked as finished}
   *
   * @param at the time at which the rebalancing finished
   * @param why the reason why it stopped early, or an empty string
   */
  public Rebalancing ended(Instant at, String why) {
    return new Rebalancing(since, at, moved, why);
  }
}
