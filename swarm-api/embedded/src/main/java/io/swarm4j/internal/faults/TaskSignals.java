package io.swarm4j.internal.faults;

import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.internal.faults.LocalTasks.LocalTask;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.TaskId;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.time.internal.Failures;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Freezes, resumes and kills tasks by sending them signals. Not thread-safe. */
final class TaskSignals {
  private static final Logger LOG = LoggerFactory.getLogger(TaskSignals.class);

  private final Waiting waiting;

  /**
   * The number of active faults that freeze each task. A task resumes when its count drops to zero.
   */
  private final Map<TaskId, Integer> frozen = new HashMap<>();

  TaskSignals(Waiting waiting) {
    this.waiting = waiting;
  }

  /**
   * Freezes the given tasks. If any task cannot be frozen, undoes the freeze and throws a {@link
   * ConflictException}.
   */
  void freeze(String fault, List<LocalTask> tasks) {
    tasks.forEach(task -> frozen.merge(task.id(), 1, Integer::sum));
    try {
      String refusals = send("STOP", tasks);
      if (!refusals.isEmpty()) {
        throw new ConflictException(fault + " is refused: " + refusals);
      }
    } catch (RuntimeException failure) {
      Closeables.undoAfter(failure, () -> thaw(tasks));
      throw failure;
    }
  }

  void thaw(List<LocalTask> tasks) {
    List<LocalTask> released = new ArrayList<>();
    for (LocalTask task : tasks) {
      if (frozen.compute(task.id(), (_, count) -> count == null || count == 1 ? null : count - 1)
          == null) {
        released.add(task);
      }
    }
    String refusals = send("CONT", released);
    if (!refusals.isEmpty()) {
      LOG.debug("some frozen tasks could not be resumed: {}", refusals);
    }
  }

  void kill(String fault, List<LocalTask> tasks) {
    String refusals = send("KILL", tasks);
    if (!refusals.isEmpty()) {
      throw new ConflictException(fault + " is refused: " + refusals);
    }
  }

  /**
   * Sends a signal to all given tasks concurrently and waits for the results. Returns the joined
   * error messages, or an empty string if there was no error.
   */
  private String send(String signal, List<LocalTask> tasks) {
    List<CompletableFuture<String>> sent =
        tasks.stream()
            .map(task ->
                task.container()
                    .signal(signal)
                    .handle((_, failure) ->
                        failure == null ? "" : "" + Failures.cause(failure).getMessage())
                    .toCompletableFuture())
            .toList();
    return sent.stream()
        .map(waiting::join)
        .filter(refusal -> !refusal.isEmpty())
        .collect(Collectors.joining("; "));
  }
}
