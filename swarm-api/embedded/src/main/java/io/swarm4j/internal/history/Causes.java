package io.swarm4j.internal.history;

import io.swarm4j.model.Reason;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.Disclosure;
import java.util.Map;

/**
 * Phrases the causes of task, node and update events for the history, as clauses that can follow
 * the word "because".
 */
public final class Causes {
  private static final Map<String, String> ENDS =
      Map.of(
          "replaced by an update", "its service has a new spec",
          "scaled down", "its service was scaled down",
          "service removed", "its service was removed",
          "node is paused", "its node is paused",
          "ended", "",
          "desired", "");

  private static final Map<String, String> NODES =
      Map.of(
          "heartbeat failure", "its heartbeats have stopped",
          "node is currently trying to find new manager", "it has lost its manager",
          "not seen yet", "it has not reported yet");

  private Causes() {}

  /**
   * Translates Docker's status message for a node into a cause for the history. An unknown message
   * is returned unchanged.
   */
  static String ofNode(String message) {
    return NODES.getOrDefault(message, message);
  }

  /**
   * Converts the status message of an update into a phrase that can follow the word "because". For
   * example, {@code update paused due to failure} yields {@code of failure}. A message without "due
   * to" is returned unchanged.
   */
  static String ofRollout(String message) {
    int cause = message.indexOf(" due to ");
    return cause < 0 ? message : "of " + message.substring(cause + " due to ".length());
  }

  /**
   * Returns the cause of a task's current state, or an empty string if there is no notable cause.
   */
  static String of(Task task) {
    TaskStatus status = Disclosure.summary(task.status());
    Reason reason = status.reason();
    String error = status.err();
    return switch (reason) {
      case Reason.Stopped stopped -> ENDS.getOrDefault(stopped.cause(), stopped.cause());
      case Reason.NodeLost lost -> lost.detail().isEmpty() ? "its node is lost" : lost.detail();
      case Reason.Exited exited ->
          exited.exitCode() == 0 ? "" : "it ended with exit code " + exited.exitCode();
      case Reason.Unhealthy _ -> "its health check failed";
      case Reason.NoSuitableNode _ -> "there is " + error;
      case Reason.RestartDelay _ -> "the restart delay has not passed yet";
      case Reason.CrashLoop loop ->
          "the tasks before it ended early " + loop.failures() + " times in a row";
      case Reason.AwaitingPredecessor _ ->
          error.isEmpty() ? "the task before it has not ended yet" : "it is " + error;
      case Reason.AwaitingStorage _ ->
          error.isEmpty() ? "another task may write to its storage" : error;
      case Reason.Waiting waiting -> "it depends on service " + waiting.service();
      case Reason.InProgress _,
          Reason.Allocation _,
          Reason.AwaitingVolume _,
          Reason.Image _,
          Reason.StartFailed _,
          Reason.AwaitingHealth _,
          Reason.ConstraintViolated _,
          Reason.Quota _,
          Reason.ForeignPlatform _ ->
          error;
      case null -> error;
    };
  }

  /**
   * Returns the reason why a task was created to replace a running task, for example "its service
   * has a new spec". Returns an empty string if the task was not created to replace a running task.
   */
  static String ofOrigin(Task task) {
    Takeover takeover = task.takeover();
    if (takeover == null) {
      return "";
    }
    return takeover.cause() == Takeover.Cause.UPDATE
        ? "its service has a new spec"
        : takeover.detail();
  }
}
