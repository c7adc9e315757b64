package io.swarm4j.internal.queue;

import io.swarm4j.Jobs;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.orchestrator.internal.LostTasks;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.store.internal.queue.QueuedRequest;
import io.swarm4j.store.internal.queue.QueuedRequest.Progress;
import io.swarm4j.store.internal.queue.RequestQueue.Entry;
import io.swarm4j.store.internal.queue.RequestTable;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the runs that attempt requests, and records their outcomes. It is used on the leader. */
final class RequestAttempts {
  private static final Logger LOG = LoggerFactory.getLogger(Jobs.class);

  /** The pause after a run that has failed without using an attempt, which prevents a busy loop. */
  static final Duration PAUSE = Duration.ofSeconds(1);

  private RequestAttempts() {}

  /**
   * Starts a run for a waiting request. Returns false if the run cannot be stored, which uses an
   * attempt.
   */
  static boolean start(StoreTransaction tx, Service job, Entry entry) {
    QueuedRequest request = entry.request();
    Map<String, String> parameters = new TreeMap<>(request.parameters());
    parameters.put(JobVariables.KEY, JobVariables.keyOf(request.id()));
    StoreTransaction.Savepoint before = tx.savepoint();
    try {
      Service started = CallQueue.startAs(tx, request.actor(), job, parameters);
      int run = Objects.requireNonNull(started.job()).iteration();
      RequestWrites.update(
          tx,
          entry.record(),
          request.progress().runningAs(new QueuedRequest.Attempt(job.id(), run)));
      return true;
    } catch (SwarmException tooLarge) {
      tx.rollback(before);
      fail(tx, job, entry, "the run could not start: " + tooLarge.getMessage());
      return false;
    }
  }

  /**
   * Deletes a running request if its run has completed. After any other end of the run, the request
   * waits or fails once the run's tasks have stopped, so that two attempts do not overlap.
   *
   * @return whether the run has failed without using an attempt, so that the next start should
   *     pause
   */
  static boolean settle(Transaction tx, Entry entry) {
    Progress progress = entry.request().progress();
    QueuedRequest.Attempt attempt = Objects.requireNonNull(progress.attempt());
    Service job = tx.service(attempt.service());
    JobRun run = job == null || job.job() == null ? null : job.job().run(attempt.run());
    if (run != null && run.state() == JobRun.State.COMPLETED) {
      tx.delete(entry.record().id());
      return false;
    } else if (job != null && !job.isRemoved() && run != null && run.isActive()) {
      return false;
    }
    List<Task> tasks =
        tx.tasksOf(attempt.service()).stream()
            .filter(task -> task.iteration() == attempt.run())
            .toList();
    if (tasks.stream().anyMatch(task -> mayWork(tx, task))) {
      return false;
    }
    if (job != null
        && run != null
        && WorkerLabels.isWorker(job.spec())
        && RunResults.hasCompleted(run, tasks)) {
      tx.delete(entry.record().id());
    } else if (job != null && run != null && !progress.givenUp() && usesAttempt(tx, run, tasks)) {
      fail(tx, job, entry, errorOf(tx, run, tasks));
    } else {
      boolean pauses = run != null && run.state() == JobRun.State.FAILED;
      RequestWrites.update(
          tx,
          entry.record(),
          progress.waitingUntil(pauses ? tx.now().plus(PAUSE) : progress.due()));
      return pauses;
    }
    return false;
  }

  /** Returns the number of a job's ended runs whose tasks may still be working. */
  static long stoppingRuns(State state, Service job, JobStatus status) {
    return state.tasksOf(job.id()).stream()
        .filter(task -> !task.isDesiredAlive() && mayWork(state, task))
        .filter(task -> !isDiscarded(state, job, status.run(task.iteration()), task))
        .map(Task::iteration)
        .distinct()
        .map(status::run)
        .filter(run -> run == null || !run.isActive())
        .count();
  }

  /** Checks whether a task cannot end, and an operator has discarded its run's request. */
  static boolean isDiscarded(State state, Service job, @Nullable JobRun run, Task task) {
    return isDispensable(state, task)
        && (run == null
            || (!run.isActive()
                && JobVariables.isEnqueued(run)
                && RequestTable.attemptedBy(state, job, run) == null));
  }

  /** Checks whether a task cannot end, and no lease forbids another task to run beside it. */
  static boolean isDispensable(State state, Task task) {
    return task.status().isStopping() && !state.specOf(task).isFenced();
  }

  static List<Task> workingTasks(State state, QueuedRequest.Attempt attempt) {
    return state.tasksOf(attempt.service()).stream()
        .filter(task -> task.iteration() == attempt.run() && mayWork(state, task))
        .toList();
  }

  /**
   * Checks whether a task must be awaited. Only a fenced task is awaited on a node that is down.
   */
  private static boolean mayWork(State state, Task task) {
    if (task.state().isBefore(TaskState.ASSIGNED)) {
      return task.isDesiredAlive();
    }
    return task.holdsNode() && (state.specOf(task).isFenced() || !isOnLostNode(state, task));
  }

  private static boolean isOnLostNode(State state, Task task) {
    NodeId id = task.nodeId();
    Node node = id == null ? null : state.node(id);
    return id != null && (node == null || LostTasks.includes(state, task, node));
  }

  /**
   * Checks whether a run has ended because of its own code. A timeout does not count if a task that
   * had started has had to leave its node.
   */
  private static boolean usesAttempt(State state, JobRun run, List<Task> tasks) {
    if (run.state() != JobRun.State.TIMED_OUT) {
      return run.state() == JobRun.State.FAILED && tasks.stream().anyMatch(TaskEnds::isOwnFailure);
    }
    // A run that version 0.10.0 has stored may have timed out before any of its tasks started.
    List<Task> started = tasks.stream().filter(task -> task.status().container() != null).toList();
    return !started.isEmpty() && started.stream().noneMatch(task -> hasMoved(state, task, tasks));
  }

  private static boolean hasMoved(State state, Task task, List<Task> ofRun) {
    return task.status().reason() instanceof Reason.NodeLost
        || isOnLostNode(state, task)
        || ofRun.stream()
            .anyMatch(
                next -> next.slot().equals(task.slot()) && next.generation() > task.generation());
  }

  private static String errorOf(State state, JobRun run, List<Task> tasks) {
    return run.state() == JobRun.State.FAILED
        ? RunResults.lastError(state, tasks).orElse(run.message())
        : run.message();
  }

  private static void fail(Transaction tx, Service job, Entry entry, String error) {
    QueuedRequest request = entry.request();
    Retries retries = Retries.of(job.spec());
    int failures = request.progress().failures() + 1;
    boolean last = failures >= retries.attempts();
    Progress failed = request.progress().failedWith(shortened(error), last);
    RequestWrites.update(
        tx,
        entry.record(),
        failed.waitingUntil(last ? failed.due() : tx.now().plus(retries.delayAfter(failures))));
    if (last) {
      LOG.warn(
          "job={}: {} has failed in attempt {}, which was its last; it is kept until you retry or discard it",
          job.qualifiedName(),
          JobVariables.keyOf(request.id()),
          failures);
    }
  }

  private static String shortened(String error) {
    CharBuffer text = CharBuffer.wrap(error);
    StandardCharsets.UTF_8
        .newEncoder()
        .encode(text, ByteBuffer.allocate(QueuedRequest.MAX_ERROR_LENGTH), true);
    return text.hasRemaining() ? error.substring(0, text.position()) + "..." : error;
  }
}
