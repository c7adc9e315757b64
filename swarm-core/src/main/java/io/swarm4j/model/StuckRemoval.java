package io.swarm4j.model;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A leftover of a task, such as a container, that its node has so far failed to remove. The node
 * keeps retrying at increasing intervals.
 *
 * @param task the id of the task that the leftover belongs to, or null if it is unknown
 * @param name the name of the leftover, such as the name of a container
 * @param detail the error of the most recent attempt, as reported by the component that failed
 * @param attempts the number of failed attempts, at least 1
 * @param since the time of the first failed attempt
 */
public record StuckRemoval(
    @Nullable TaskId task, String name, String detail, int attempts, Instant since) {

  /**
   * {@return a one-line summary of the failed removals, or an empty string if there are none}
   *
   * @param all the failed removals of one node
   */
  static String summary(List<StuckRemoval> all) {
    if (all.isEmpty()) {
      return "";
    }
    StuckRemoval first = all.getFirst();
    String others = all.size() == 1 ? "" : " and " + (all.size() - 1) + " more";
    return "cannot remove "
        + first.name
        + others
        + ", tried "
        + first.attempts
        + (first.attempts == 1 ? " time" : " times")
        + " since "
        + first.since
        + ": "
        + first.detail;
  }
}
