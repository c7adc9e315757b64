package io.swarm4j.internal.explain;

import io.swarm4j.model.Amounts;
import io.swarm4j.model.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Formats counts, task states and durations for messages. */
public final class Sentences {

  private Sentences() {}

  /** {@code 2 of 3 running}, or {@code 1 of 1 has completed}. */
  public static String count(int running, int completed, int wanted) {
    String text = running + " of " + wanted + " running";
    String done = completed == 1 ? " has completed" : " have completed";
    if (completed == 0) {
      return text;
    }
    return running == 0 ? completed + " of " + wanted + done : text + ", " + completed + done;
  }

  /** {@code no tasks}, {@code 1 task} or {@code 3 tasks}. */
  public static String tasks(int count) {
    return count == 0 ? "no tasks" : count == 1 ? "1 task" : count + " tasks";
  }

  /** {@code 1 of 3 tasks has left}: a node that is drained. */
  public static String left(int left, int all) {
    return left + " of " + tasks(all) + (left == 1 ? " has left" : " have left");
  }

  /** What becomes of tasks that do not leave a drained node by themselves. */
  public static String rest(Instant until) {
    return "the rest will be stopped at " + until.truncatedTo(ChronoUnit.SECONDS);
  }

  /** What a task does that is in a state, or several of them. */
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

  /** {@code 0.5 s}, {@code 90 s}, {@code 10 min} or {@code 3 h}. */
  public static String span(Duration span) {
    if (span.toSeconds() > 120) {
      return span.toMinutes() <= 120 ? span.toMinutes() + " min" : span.toHours() + " h";
    }
    return (span.toSeconds() < 10 ? Amounts.decimal(span.toMillis() / 1e3) : span.toSeconds())
        + " s";
  }
}
