package io.swarm4j.internal.faults;

import io.swarm4j.internal.Waiting;
import io.swarm4j.internal.faults.LocalTasks.LocalTask;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.TaskId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Freezes and kills tasks. Not thread-safe. */
final class TaskSignals {
  private static final Logger LOG = LoggerFactory.getLogger(TaskSignals.class);

  private final Waiting waiting;

  /** By how many faults each task is frozen. */
  private final Map<TaskId, Integer> frozen = new HashMap<>();

  TaskSignals(Waiting waiting) {
    this.waiting = waiting;
  }

  /** Freezes all tasks, or none. */
  void freeze(String fault, List<LocalTask> tasks) {
    tasks.forEach(task -> frozen.merge(task.id(), 1, Integer::sum));
    String refusals = send("STOP", tasks);
    if (!refusals.isEmpty()) {
      thaw(tasks);
      throw new ConflictException(fault + " is refused: " + refusals);
    }
  }

  void thaw(List<LocalTask> tasks) {
    List<LocalTask> released = new ArrayList<>();
    for (LocalTask task : tasks) {
      if (frozen.compute(task.id(), (id, count) -> count == null || count == 1 ? null : count - 1)
          == null) {
        released.add(task);
      }
    }
    String refusals = send("CONT", released);
    if (!refusals.isEmpty()) {
      LOG.debug("some tasks were not frozen any more: {}", refusals);
    }
  }

  void kill(String fault, List<LocalTask> tasks) {
    String refusals = send("KILL", tasks);
    if (!refusals.isEmpty()) {
      throw new ConflictException(fault + " is refused: " + refusals);
    }
  }

  /** Signals all tasks at once; returns why some have refused. */
  private String send(String signal, List<LocalTask> tasks) {
    List<CompletableFuture<String>> sent =
        tasks.stream()
            .map(
                task ->
                    task.container()
                        .signal(signal)
                        .handle(
                            (done, failure) ->
                                failure == null ? "" : "" + Waiting.cause(failure).getMessage())
                        .toCompletableFuture())
            .toList();
    return sent.stream()
        .map(waiting::join)
        .filter(refusal -> !refusal.isEmpty())
        .collect(Collectors.joining("; "));
  }
}
