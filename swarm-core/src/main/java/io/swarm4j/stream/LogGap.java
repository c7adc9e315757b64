package io.swarm4j.stream;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.TaskId;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reports that some output of a task is missing from the result of a log query.
 *
 * @param task the id of the task whose output is missing
 * @param name the name of the task, such as {@code web.4}
 * @param node the id of the task's node, or null if the task has no node
 * @param hostname the host name of the task's node, or an empty string if the task has no node
 * @param cause the reason why the output is missing
 * @param text a human-readable description of the cause
 * @param after the time of the task's last line before the missing output, or null if output may be
 *     missing from the beginning
 * @param before the time of the task's first line after the missing output, or null if no such line
 *     was known when the gap was reported
 */
public record LogGap(
    TaskId task,
    String name,
    @Nullable NodeId node,
    String hostname,
    Cause cause,
    String text,
    @Nullable Instant after,
    @Nullable Instant before) {

  /** Creates a gap that may cover all output of the task. */
  public LogGap(
      TaskId task, String name, @Nullable NodeId node, String hostname, Cause cause, String text) {
    this(task, name, node, hostname, cause, text, null, null);
  }

  /** The reason why the output of a task is missing. */
  public enum Cause {
    /** The task's node is unreachable, or the connection to it was lost while reading. */
    NODE_UNREACHABLE,
    /** The task has not been assigned to a node. */
    NOT_SCHEDULED,
    /**
     * The node does not have the output. It has not received the task yet, has removed the task
     * with its log, or has discarded lines before they were read.
     */
    NOTHING_THERE,
    /** The runtime or its log driver does not provide the task's output. */
    REFUSED
  }

  /**
   * Returns a warning in Docker's wording that summarizes the gaps, or an empty string if there are
   * none.
   */
  public static String warning(List<LogGap> gaps) {
    if (gaps.isEmpty()) {
      return "";
    }
    Set<String> reasons = new LinkedHashSet<>();
    for (LogGap gap : gaps) {
      reasons.add(
          switch (gap.cause) {
            case NODE_UNREACHABLE -> "node " + gap.node + " is not available";
            case NOT_SCHEDULED -> "task " + gap.task + " has not been scheduled";
            case NOTHING_THERE, REFUSED -> "task " + gap.task + ": " + gap.text;
          });
    }
    return "warning: incomplete log stream. some logs could not be retrieved for the following"
        + " reasons: "
        + String.join(", ", reasons);
  }
}
