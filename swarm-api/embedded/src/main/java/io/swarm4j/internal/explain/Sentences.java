package io.swarm4j.internal.explain;

import io.swarm4j.model.TaskState;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats counts, task states and durations for messages. */
public final class Sentences {

  private Sentences() {}

  /**
   * Formats a service's task counts, for example as {@code 2 of 3 running} or {@code 1 of 1 has
   * completed}.
   */
  public static String count(int running, int completed, int wanted) {
    String text = running + " of " + wanted + " running";
    String done = completed == 1 ? " has completed" : " have completed";
    if (completed == 0) {
      return text;
    }
    return running == 0 ? completed + " of " + wanted + done : text + ", " + completed + done;
  }

  /** Formats a number of tasks as {@code no tasks}, {@code 1 task} or {@code 3 tasks}. */
  public static String tasks(int count) {
    return count == 0 ? "no tasks" : count == 1 ? "1 task" : count + " tasks";
  }

  /** Joins the clauses that are not empty with semicolons. */
  static String clauses(String... clauses) {
    return Stream.of(clauses).filter(clause -> !clause.isEmpty()).collect(Collectors.joining("; "));
  }

  /** Formats the progress of a node drain, for example as {@code 1 of 3 tasks has left}. */
  public static String left(int left, int all) {
    return left + " of " + tasks(all) + (left == 1 ? " has left" : " have left");
  }

  /**
   * Returns the message that the tasks remaining on a drained node will be stopped at the given
   * deadline.
   */
  public static String drainDeadline(Instant until) {
    return "the rest will be stopped at " + until.truncatedTo(ChronoUnit.SECONDS);
  }

  /**
   * Returns the verb phrase for a task state, such as "is running".
   *
   * @param one true for the singular form, false for the plural form
   */
  public static String verb(TaskState state, boolean one) {
    return switch (state) {
      case NEW, PENDING, ASSIGNED, READY -> one ? "is waiting" : "are waiting";
      case ACCEPTED, PREPARING -> one ? "is being prepared" : "are being prepared";
      case STARTING -> one ? "is starting" : "are starting";
      case RUNNING -> one ? "is running" : "are running";
      case COMPLETE -> one ? "has completed" : "have completed";
      case FAILED -> "failed";
      case REJECTED -> "could not be prepared";
      case SHUTDOWN, REMOVE -> one ? "was stopped" : "were stopped";
      case ORPHANED -> one ? "was lost" : "were lost";
    };
  }
}
