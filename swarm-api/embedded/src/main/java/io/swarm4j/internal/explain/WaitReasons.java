package io.swarm4j.internal.explain;

import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.TaskErrors;
import io.swarm4j.volume.internal.StorageClaims;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/** Explains why tasks are not running yet, and when they will start. */
public final class WaitReasons {
  private final View view;
  private final Instant now;
  private final Obstacles obstacles;
  private final Map<String, String> placements = new HashMap<>();

  WaitReasons(View view, PlacementModels placement, Instant now) {
    this.view = view;
    this.now = now;
    this.obstacles = new Obstacles(view, placement, now);
  }

  /**
   * Returns the reason why a task is not running yet, followed by its start time if that is known.
   */
  String of(Task task) {
    return Sentences.clauses(cause(task), start(task));
  }

  /**
   * Returns the reason why a task is not running yet, or an empty string if the task only waits for
   * its restart delay.
   */
  String cause(Task task) {
    Reason reason = task.status().reason();
    if (reason instanceof Reason.RestartDelay) {
      return "";
    } else if (reason instanceof Reason.CrashLoop loop) {
      return "the tasks before it ended early " + loop.failures() + " times in a row";
    } else if (reason instanceof Reason.AwaitingStorage waiting) {
      Task holder = view.task(waiting.holder());
      return holder != null && awaitsFence(holder) ? holder.status().err() : task.status().err();
    } else if (reason instanceof Reason.AwaitingPredecessor waiting) {
      Task before = view.task(waiting.predecessor());
      if (before != null && awaitsFence(before)) {
        return before.status().err();
      } else if (TaskWaits.isWaitingForStorage(task)) {
        return task.status().err();
      }
      if (before != null
          && before.status().isStopping()
          && !before.serviceId().equals(task.serviceId())) {
        return "the task of the removed service of this name is stopping: " + before.status().err();
      }
      Node node = before == null || before.nodeId() == null ? null : view.node(before.nodeId());
      if (node != null && RestartNotice.isAway(node)) {
        return "the task before it still runs on node " + node.hostname() + ", which is restarting";
      }
      // Prefers the task's error text, if there is one. That text names the dependency that this
      // task is waiting for while the previous task keeps running.
      String awaited = task.status().err();
      return awaited.isEmpty() ? "the task before it has not ended yet" : awaited;
    } else if (TaskWaits.isWaitingForHome(task)) {
      return task.status().err();
    } else if (reason instanceof Reason.NoSuitableNode) {

      String text =
          placements.computeIfAbsent(
              task.serviceId() + "/" + task.specVersion() + "/" + task.nodeId(),
              _ -> obstacles.of(task));
      return text.isEmpty() ? error(task.status()) : VolumeExplainer.withData(view, task, text);
    } else if (reason instanceof Reason.AwaitingHealth health) {
      String why = TaskErrors.forExplanation(view, task).err();
      return health.detail() + (why.isEmpty() ? "" : ": " + why);
    }
    return error(task.status());
  }

  /**
   * Returns a message such as "it starts in 5 s" for a task that waits for a restart delay or
   * backoff, or an empty string for any other task.
   */
  String start(Task task) {
    Reason reason = task.status().reason();
    return reason instanceof Reason.RestartDelay delay
        ? start(delay.until())
        : reason instanceof Reason.CrashLoop loop ? start(loop.until()) : "";
  }

  private String start(Instant due) {
    Duration wait = Duration.between(now, due);
    return "it starts "
        + (wait.isNegative() || wait.isZero() ? "now" : "in " + Durations.rounded(wait));
  }

  /**
   * Returns the error of a task status, or its message if there is no error. Returns an empty
   * string if the message only repeats the state.
   */
  static String error(TaskStatus status) {
    if (!status.err().isEmpty()) {
      return status.err();
    }
    return status.message().equals(status.state().text()) ? "" : status.message();
  }

  private boolean awaitsFence(Task task) {
    return task.status().isStopping() && StorageClaims.needsFence(view, task);
  }
}
