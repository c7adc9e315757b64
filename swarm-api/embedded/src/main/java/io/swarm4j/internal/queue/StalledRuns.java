package io.swarm4j.internal.queue;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.TaskErrors;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Explains which runs of a job hold a place although they make no progress. */
final class StalledRuns {
  /** The time after which the preparation of a task on its node is worth reporting. */
  private static final Duration USUAL_START = Duration.ofSeconds(5);

  private final Map<Integer, String> problems = new TreeMap<>();
  private final Set<Integer> started = new HashSet<>();

  StalledRuns(State state, @Nullable Service job, Instant now) {
    if (job == null || job.job() == null) {
      return;
    }
    Set<Integer> withTasks = new HashSet<>();
    for (Task task : state.tasksOf(job.id())) {
      withTasks.add(task.iteration());
      if (task.status().container() != null) {
        started.add(task.iteration());
      }
      String problem =
          task.state().isTerminal()
                  || RequestAttempts.isDiscarded(state, job, job.job().run(task.iteration()), task)
              ? ""
              : problemOf(state, task, now);
      if (!problem.isEmpty()) {
        problems.putIfAbsent(task.iteration(), "a task of run " + task.iteration() + " " + problem);
      }
    }
    for (JobRun run : job.job().active()) {
      if (!withTasks.contains(run.iteration())) {
        problems.put(
            run.iteration(),
            "run "
                + run.iteration()
                + " has no task; check that a node fits the job's constraints");
      }
    }
  }

  private static String problemOf(State state, Task task, Instant now) {
    if (task.status().isStopping()) {
      return "does not end, and holds its place; the job's tasks show the reason"
          + (RequestAttempts.isDispensable(state, task)
              ? ", and discarding its request frees the place"
              : "");
    } else if (task.status().reason() instanceof Reason.NodeLost) {
      return "is on a node that is lost";
    }
    boolean waits =
        task.state().isBefore(TaskState.ASSIGNED)
            || task.desiredState() == TaskState.READY
            || task.meta().createdAt().plus(USUAL_START).isBefore(now);
    if (!waits || !task.isDesiredAlive() || task.status().container() != null) {
      return "";
    }
    String error = TaskErrors.forInspection(state, task).err();
    return "has not started"
        + (error.isEmpty() ? "; the job's tasks show the reason" : ": " + error);
  }

  /** Returns why a run is stalled, or an empty string if it is not. */
  String problemOf(int run) {
    return problems.getOrDefault(run, "");
  }

  /** Returns the problem of the oldest stalled run, or an empty string if there is none. */
  String firstProblem() {
    return problems.values().stream().findFirst().orElse("");
  }

  /** Checks whether a run is stalled before the start of its first task. */
  boolean waitsForItsStart(int run) {
    return problems.containsKey(run) && !started.contains(run);
  }
}
