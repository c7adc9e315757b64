package io.swarm4j.agent;

import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.GuestServices;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Implements the ways in which an agent stops its tasks and closes its session. This class is
 * confined to the agent's loop.
 */
final class AgentShutdown {
  /** The interval at which {@link #awaitIdle} checks whether tasks are still running. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final NodeId node;
  private final Loop loop;
  private final Collection<TaskRun> runs;
  private final ManagerConnection connection;
  private final StatusReporter reporter;
  private final Fencing fencing;
  private final Function<Boolean, ShutdownReport> newReport;
  private final Set<TaskId> givenUp = new HashSet<>();
  private @Nullable CompletableFuture<Void> allAcknowledged;

  /**
   * Creates the shutdown logic for an agent that has not started yet.
   *
   * @param runs a live view of the agent's tasks
   * @param newReport creates the node's final report. Its argument says whether the node had a
   *     session when the shutdown began
   */
  AgentShutdown(
      NodeId node,
      Loop loop,
      Collection<TaskRun> runs,
      ManagerConnection connection,
      StatusReporter reporter,
      Fencing fencing,
      Function<Boolean, ShutdownReport> newReport) {
    this.node = node;
    this.loop = loop;
    this.runs = runs;
    this.connection = connection;
    this.reporter = reporter;
    this.fencing = fencing;
    this.newReport = newReport;
  }

  /**
   * Completes {@code done} once all tasks except {@code staying} have ended, or {@code limit} has
   * passed.
   */
  void awaitIdle(Duration limit, Set<TaskId> staying, CompletableFuture<Void> done) {
    checkIdle(MonotonicTime.now(loop).plus(limit), staying, done);
  }

  private void checkIdle(MonotonicTime end, Set<TaskId> staying, CompletableFuture<Void> done) {
    boolean idle = runs.stream().allMatch(run -> run.isOver() || staying.contains(run.id()));
    if (idle || !MonotonicTime.now(loop).isBefore(end)) {
      done.complete(null);
    } else {
      loop.schedule(POLL_INTERVAL, () -> checkIdle(end, staying, done));
    }
  }

  /**
   * Stops every task with the given function. The returned stage completes once each task has
   * either ended or turned out to be impossible to kill.
   */
  private CompletionStage<Void> endAll(
      Function<TaskRun, CompletionStage<Void>> end, Duration limit) {
    return CompletableFuture.allOf(
        runs.stream()
            .map(run -> end.apply(run).acceptEither(giveUp(run, limit), over -> {}))
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture[]::new));
  }

  /**
   * Shuts down a node that may run fenced tasks. The replacement of a fenced task must not start
   * until the task has stopped, however long its stop grace period is. The node therefore stays
   * connected to the leader until its tasks have stopped.
   *
   * <p>The node may run fenced tasks only while its lease from the leader is valid. If the lease
   * expires during the shutdown, the grace period is cut short.
   */
  private void handOver(Duration limit, CompletableFuture<Void> done) {
    connection.announceClosing();
    CompletableFuture<Void> heard = new CompletableFuture<>();
    Callbacks.thenRun(
        heard,
        () -> {
          leave(true);
          done.complete(null);
        });
    endAll(run -> handOver(run, limit), limit)
        .whenCompleteAsync(
            (ended, failure) -> {
              allAcknowledged = heard;
              loop.schedule(ShutdownReport.LIMIT, () -> heard.complete(null));
              checkAllAcknowledged();
            },
            loop);
  }

  /**
   * Stops the tasks that may run only under a lease, because nothing could stop them while the node
   * has no process. All other tasks keep running. See {@link Agent#prepareRestart}.
   */
  void stopLeasedTasks(CompletableFuture<Void> done) {
    connection.announceClosing();
    endAll(
            run ->
                needsLease(run)
                    ? handOver(run, run.grace())
                    : CompletableFuture.completedFuture(null),
            RestartNotice.MAX_WAIT)
        .whenCompleteAsync(
            (ended, failure) -> {
              allAcknowledged = done;
              loop.schedule(ShutdownReport.LIMIT, () -> done.complete(null));
              checkAllAcknowledged();
            },
            loop);
  }

  private static boolean needsLease(TaskRun run) {
    return run.isLive()
        && run.isAssigned()
        && (run.isFenced()
            || FenceLabels.policy(run.assignment().service())
                instanceof DisconnectPolicy.StopAfter);
  }

  void checkAllAcknowledged() {
    boolean told = connection.hasSession() ? reporter.isAllAcknowledged() : runs.isEmpty();
    if (allAcknowledged != null && told) {
      allAcknowledged.complete(null);
    }
  }

  /**
   * Closes the session with the leader, stops all tasks, and then completes {@code ended}. The
   * final statuses of the tasks are not sent to the leader. See {@link Agent#retire}.
   *
   * @param endOfJobTask receives the final status of each task of a job, even if it ended earlier
   */
  void retire(
      Duration limit, BiConsumer<TaskId, TaskStatus> endOfJobTask, CompletableFuture<Void> ended) {
    leave(true);
    endAll(run -> retireAndPassOn(run, limit, endOfJobTask), limit)
        .whenComplete((done, failure) -> ended.complete(null));
  }

  private CompletionStage<Void> retireAndPassOn(
      TaskRun run, Duration limit, BiConsumer<TaskId, TaskStatus> endOfJobTask) {
    if (run.isOfJob() && run.isLive()) {
      return stopAndPassOn(run, cause(run, limit), endOfJobTask);
    } else if (run.isOfJob() && !run.isAbandoned()) {
      endOfJobTask.accept(run.id(), run.status());
    }
    return retire(run, limit);
  }

  /**
   * Stops all tasks, reports them to the leader, and then completes {@code done}. See {@link
   * Agent#shutDown}.
   */
  void shutDown(Duration limit, CompletableFuture<Void> done) {
    if (fencing.timing().hasFailoverTime() && !connection.isClosed()) {
      handOver(limit, done);
      return;
    }
    ShutdownReport report = newReport.apply(connection.hasSession());
    reporter.forEachUnacknowledged(report::add);
    leave(true);
    endAll(run -> shutDown(run, limit, report), limit)
        .whenComplete((ended, failure) -> loop.execute(() -> report.finish(done)));
  }

  /**
   * Stops a task and reports its end through the open session. A running task of a job first gets
   * some time to finish, so that its work does not have to be repeated.
   */
  private CompletionStage<Void> handOver(TaskRun run, Duration limit) {
    if (!isOfAService(run)) {
      return retire(run, limit);
    }
    if (run.isOfJob() && run.status().state().isAfter(TaskState.READY) && !run.isOver()) {
      Duration toFinish = run.graceWithin(limit.multipliedBy(2).dividedBy(3));
      loop.schedule(toFinish, () -> run.stop(cause(run, limit.minus(toFinish))));
    } else {
      run.stop(cause(run, limit));
    }
    return run.over();
  }

  /** Stops a task without reporting its end to the leader. */
  private CompletionStage<Void> retire(TaskRun run, Duration limit) {
    return run.stop(cause(run, limit).unreported());
  }

  /**
   * Stops a task after the session has been closed, and adds its final status to the node's
   * shutdown report.
   */
  private CompletionStage<Void> shutDown(TaskRun run, Duration limit, ShutdownReport report) {
    if (!isOfAService(run) || run.isOver()) {
      return retire(run, limit);
    }
    Task task = run.assignment().task();
    StopCause cause =
        task.isDesiredAlive()
            ? cause(run, limit)
            : cause(run, limit).because(StopCause.desired(limit, task.status()).reason());
    return stopAndPassOn(run, cause, report::add);
  }

  /**
   * Stops a task, and passes on its final status unless the shutdown has given up on killing it.
   */
  private CompletionStage<Void> stopAndPassOn(
      TaskRun run, StopCause cause, BiConsumer<TaskId, TaskStatus> receiver) {
    return run.stopWithoutSession(cause)
        .thenAccept(
            end -> {
              if (!givenUp.contains(run.id())) {
                receiver.accept(run.id(), end);
              }
            });
  }

  /**
   * Stops and removes a task of a node that was removed from the swarm. The returned future
   * completes on the agent's loop.
   */
  CompletableFuture<Void> expel(TaskRun run) {
    Duration grace = run.isFenced() ? fencing.timing().stopGrace(run.grace()) : run.grace();
    return retire(run, grace)
        // Ignore a failure to stop the task. The call of run.remove() below tries again and logs
        // the error.
        .exceptionally(failure -> null)
        .thenRunAsync(
            () -> {
              fencing.release(run);
              run.remove();
            },
            loop)
        .toCompletableFuture();
  }

  private StopCause cause(TaskRun run, Duration limit) {
    return StopCause.nodeShutDown(run.graceWithin(limit), node);
  }

  private static boolean isOfAService(TaskRun run) {
    return run.isAssigned() && !GuestServices.isGuest(run.assignment().service());
  }

  /**
   * Returns a stage that tells the agent's shutdown to stop waiting for a task that cannot be
   * killed. The stage completes once the runtime has reported that it cannot kill the task, and the
   * task's grace period has passed.
   */
  private CompletionStage<Void> giveUp(TaskRun run, Duration limit) {
    MonotonicTime end = MonotonicTime.now(loop).plus(run.graceWithin(limit));
    CompletableFuture<Void> abandoned = new CompletableFuture<>();
    Runnable giveUp =
        () -> {
          givenUp.add(run.id());
          abandoned.complete(null);
        };
    run.lingered().thenRun(() -> loop.schedule(MonotonicTime.now(loop).until(end), giveUp));
    return abandoned;
  }

  void leave(boolean gracefully) {
    connection.close(gracefully);
  }
}
