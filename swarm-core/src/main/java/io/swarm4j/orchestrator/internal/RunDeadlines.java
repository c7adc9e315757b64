package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stops the runs that exceed the deadline of their job, as a part of {@link JobScheduler}.
 *
 * <p>The deadline of an enqueued run counts from the start of its first task, because exceeding it
 * uses one of the request's attempts. That time is not stored. A new leader takes the last change
 * of the task instead, which can extend the deadline but never shortens it. The deadline of any
 * other run counts from the start of the run.
 *
 * <p>A run whose node has yet to report may have finished in time, so the leader waits for that
 * report. It waits at most {@link #MAX_WAIT_FOR_REPORT} unless the run is enqueued.
 */
final class RunDeadlines {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MAX_WAIT_FOR_REPORT = Duration.ofSeconds(30);

  private final Control control;
  private final Map<Key, Watch> watches = new LinkedHashMap<>();

  private record Key(ServiceId service, int iteration) {}

  /**
   * The timer of one run.
   *
   * @param since the time from which the deadline counts
   * @param overdue the time since which the leader waits for news of the run's tasks, or null if
   *     the deadline has not passed
   */
  private record Watch(Instant since, @Nullable Instant overdue, Timer timer) {}

  RunDeadlines(Control control) {
    this.control = control;
  }

  /** Starts the timers that the active runs of a job lack. */
  void watch(Transaction tx, Service job) {
    if (job.spec().effectiveJob().deadline() != null) {
      JobWrites.status(tx, job).active().forEach(run -> watch(tx, job, run));
    }
  }

  private void watch(Transaction tx, Service job, JobRun run) {
    Key key = new Key(job.id(), run.iteration());
    Duration deadline = job.spec().effectiveJob().deadline();
    Instant since = watches.containsKey(key) ? null : startOf(tx, job, run);
    if (deadline != null && since != null) {
      arm(key, since, null, ClockSteps.remaining(control, since, deadline));
    }
  }

  private void arm(Key key, Instant since, @Nullable Instant overdue, Duration wait) {
    watches.put(key, new Watch(since, overdue, control.after(wait, later -> timeOut(later, key))));
  }

  /** Returns the time from which a run's deadline counts, or null if it does not count yet. */
  private static @Nullable Instant startOf(Transaction tx, Service job, JobRun run) {
    return !JobVariables.isEnqueued(run)
        ? run.startedAt()
        : tasksOf(tx, job, run)
            .filter(task -> task.status().container() != null)
            .map(task -> task.meta().updatedAt())
            .min(Comparator.naturalOrder())
            .orElse(null);
  }

  private static Stream<Task> tasksOf(Transaction tx, Service job, JobRun run) {
    return tx.tasksOf(job.id()).stream().filter(task -> task.iteration() == run.iteration());
  }

  /** Follows a task of a job, whose start or end can begin a deadline or end the wait for news. */
  void taskChanged(Transaction tx, Task task) {
    Service job = task.status().container() == null ? null : tx.service(task.serviceId());
    if (job == null || job.isRemoved() || job.spec().effectiveJob().deadline() == null) {
      return;
    }
    Key key = new Key(job.id(), task.iteration());
    Watch known = watches.get(key);
    JobRun run = JobWrites.status(tx, job).run(task.iteration());
    if (known != null && known.overdue != null) {
      timeOut(tx, key);
    } else if (run != null && run.isActive()) {
      watch(tx, job, run);
    }
  }

  /** Cancels the timers of ended runs, of which a busy queue would otherwise leave millions. */
  void forgetEndedRuns(Transaction tx, Service job) {
    for (JobRun run : JobWrites.status(tx, job).runs()) {
      if (!watches.isEmpty() && !run.isActive() && run.state() != JobRun.State.SKIPPED) {
        forget(new Key(job.id(), run.iteration()));
      }
    }
  }

  private @Nullable Watch forget(Key key) {
    Watch watch = watches.remove(key);
    if (watch != null) {
      watch.timer.cancel();
    }
    return watch;
  }

  private void timeOut(Transaction tx, Key key) {
    Watch watch = forget(key);
    Service job = tx.service(key.service());
    JobRun run = job == null || job.job() == null ? null : job.job().run(key.iteration());
    Duration deadline = job == null ? null : job.spec().effectiveJob().deadline();
    if (watch == null || job == null || run == null || !run.isActive() || deadline == null) {
      return;
    }
    // A global job reopens its run with a new start time.
    Instant since = JobVariables.isEnqueued(run) ? watch.since : run.startedAt();
    Duration left = ClockSteps.remaining(control, since, deadline);
    Instant overdue = Objects.requireNonNullElse(watch.overdue, tx.now());
    boolean mayWait =
        JobVariables.isEnqueued(run)
            || ClockSteps.remaining(control, overdue, MAX_WAIT_FOR_REPORT).compareTo(Duration.ZERO)
                > 0;
    if (left.compareTo(Duration.ZERO) > 0) {
      arm(key, since, null, left);
    } else if (mayWait && tasksOf(tx, job, run).anyMatch(task -> mayHaveEndedInTime(tx, task))) {
      arm(key, since, overdue, POLL_INTERVAL);
    } else {
      JobWrites.end(
          tx,
          job,
          run,
          JobRun.State.TIMED_OUT,
          "the run did not finish within its deadline of " + Durations.compact(deadline));
    }
  }

  /**
   * Checks whether a task has just completed, or whether its node has yet to report on it. The task
   * may have ended with a restart of that node, which must not use an attempt.
   */
  private static boolean mayHaveEndedInTime(Transaction tx, Task task) {
    if (task.state() == TaskState.COMPLETE) {
      return task.meta().version() == tx.revision();
    }
    Node node = task.isDesiredAlive() && task.holdsNode() ? PendingStarts.nodeOf(tx, task) : null;
    return node != null
        && !LostTasks.includes(tx, task, node)
        && (node.status().state() != NodeState.READY || LostNodes.isCutOff(task));
  }
}
