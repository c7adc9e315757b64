package io.swarm4j.internal.queue;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.TaskErrors;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Derives the result and the error of a job run from its tasks. */
public final class RunResults {
  private RunResults() {}

  /** Returns the result of the first completed task that has reported one. */
  public static Optional<String> result(Stream<Task> tasksOfRun) {
    return tasksOfRun
        .filter(task -> task.state() == TaskState.COMPLETE)
        .sorted(Comparator.comparing(Task::slot).thenComparingLong(Task::generation))
        .flatMap(task -> Stream.ofNullable(task.status().container()))
        .flatMap(container -> Stream.ofNullable(container.result()))
        .findFirst()
        .map(payload -> new String(payload.bytes(), StandardCharsets.UTF_8));
  }

  /**
   * Checks whether the code of a run has done its work. A run that is cancelled or passes its
   * deadline keeps that state, but its task is still stored as complete if the code finishes within
   * the grace period. Only such code reports a result.
   */
  public static boolean hasCompleted(JobRun run, Collection<Task> tasksOfJob) {
    return run.state() == JobRun.State.COMPLETED
        || (run.state() != JobRun.State.SKIPPED
            && result(tasksOfJob.stream().filter(task -> task.iteration() == run.iteration()))
                .isPresent());
  }

  public static Optional<String> lastError(State state, List<Task> tasks) {
    return tasks.stream()
        .filter(task -> TaskEnds.isOwnFailure(task) && !task.status().err().isEmpty())
        .max(Comparator.comparing(task -> task.status().at()))
        .map(task -> TaskErrors.forInspection(state, task).err());
  }
}
