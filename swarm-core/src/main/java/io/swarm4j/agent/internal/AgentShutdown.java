package io.swarm4j.agent.internal;

import io.swarm4j.agent.Runtime;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Implements the ways in which an agent stops its tasks and closes its session. This class is
 * confined to the agent's loop.
 */
final class AgentShutdown {
  /** The interval at which {@link #awaitIdle} checks whether tasks are still running. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** How long a node that detaches waits for a task beyond its grace period, and for removals. */
  private static final Duration DETACH_MARGIN = Duration.ofSeconds(3);

  private static final CompletionStage<Void> NOTHING = CompletableFuture.completedStage(null);

  private final NodeId node;
  private final Loop loop;
  private final Runtime runtime;
  private final Collection<TaskRun> runs;
  private final ManagerConnection connection;
  private final StatusReporter reporter;
  private final Fencing fencing;
  private final Function<Boolean, ShutdownReport> newReport;
  private final BiConsumer<TaskId, TaskStatus> ends;
  private final Set<TaskId> givenUp = new HashSet<>();
  private @Nullable CompletableFuture<Void> allAcknowledged;
  private final Map<TaskId, TaskStatus> unacknowledged = new LinkedHashMap<>();
  private boolean hadSession;

  /**
   * Creates the shutdown logic for an agent that has not started yet.
   *
   * @param runs a live view of the agent's tasks
   * @param newReport creates the node's final report. Its argument says whether to send it
   * @param ends receives the final status of a task that has been stopped without the session
   */
  AgentShutdown(
      NodeId node,
      Loop loop,
      Runtime runtime,
      Collection<TaskRun> runs,
      ManagerConnection connection,
      StatusReporter reporter,
      Fencing fencing,
      Function<Boolean, ShutdownReport> newReport,
      BiConsumer<TaskId, TaskStatus> ends) {
    this.runtime = runtime;
    this.ends = ends;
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
   * either ended or turned out to be impossible to kill. The containers of a detached runtime are
   * left alone.
   */
  private CompletionStage<Void> endAll(
      Function<TaskRun, CompletionStage<Void>> end, Duration limit) {
    return CompletableFuture.allOf(
        runs.stream()
            .filter(run -> !run.isDetached())
            .map(run -> endOrGiveUp(run, end.apply(run).toCompletableFuture(), limit))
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
            (_, _) -> {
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
                run.isLive() && run.isAssigned() && run.needsLease()
                    ? handOver(run, run.grace())
                    : CompletableFuture.completedFuture(null),
            RestartNotice.MAX_WAIT)
        .whenCompleteAsync(
            (_, _) -> {
              allAcknowledged = done;
              loop.schedule(ShutdownReport.LIMIT, () -> done.complete(null));
              checkAllAcknowledged();
            },
            loop);
  }

  /**
   * Stops the tasks that cannot outlast this process, and reports them if there is a session. See
   * {@link Agent#prepareToDetach}.
   */
  CompletionStage<Void> stopAllButLasting(Duration limit) {
    connection.announceClosing();
    Set<TaskRun> leaving = notLasting();
    Function<TaskRun, Duration> grace = run -> run.needsLease() ? run.grace() : limit;
    Duration longest = leaving.stream().map(grace).max(Duration::compareTo).orElse(Duration.ZERO);
    CompletableFuture<Void> heard = new CompletableFuture<>();
    // The guard of a fenced container that cannot be stopped now kills it when its lease expires.
    within(
            longest.plus(DETACH_MARGIN),
            endAll(
                run -> leaving.contains(run) ? handOver(run, grace.apply(run)) : NOTHING, longest))
        .thenRun(() -> {
          allAcknowledged = heard;
          loop.schedule(
              connection.hasSession() ? ShutdownReport.LIMIT : Duration.ZERO,
              () -> heard.complete(null));
          checkAllAcknowledged();
        });
    return heard.thenCompose(_ -> removeUnrecorded(leaving));
  }

  /** Returns the live tasks that must end before the runtime is detached. */
  private Set<TaskRun> notLasting() {
    Set<TaskId> detachable = runtime.detachableTasks();
    return runs.stream()
        .filter(run -> run.isLive() && (run.needsLease() || !detachable.contains(run.id())))
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /**
   * Removes the stopped containers whose end the leader has not stored. The next process would
   * otherwise report the exit that the stop has caused as the task's own result.
   */
  private CompletionStage<Void> removeUnrecorded(Set<TaskRun> stopped) {
    Set<TaskId> detachable = runtime.detachableTasks();
    return within(
        DETACH_MARGIN,
        CompletableFuture.allOf(
            stopped.stream()
                .filter(run ->
                    detachable.contains(run.id()) && !run.isEndRecorded() && !run.isDetached())
                .map(run -> run.remove().toCompletableFuture())
                .toArray(CompletableFuture[]::new)));
  }

  /** Runs a step once paused tasks have resumed, or after a short wait for a slow engine. */
  void afterResumption(CompletableFuture<?> resumption, Runnable step) {
    if (resumption.isDone()) {
      step.run();
    } else {
      Callbacks.thenRun(within(DETACH_MARGIN, resumption), step);
    }
  }

  /** Returns a stage that completes on the loop when a step has ended, or the limit has passed. */
  private CompletionStage<Void> within(Duration limit, CompletionStage<?> step) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    Timer late = loop.schedule(limit, () -> over.complete(null));
    step.whenCompleteAsync(
        (_, _) -> {
          late.cancel();
          over.complete(null);
        },
        loop);
    return over;
  }

  void checkAllAcknowledged() {
    boolean told = connection.hasSession() ? reporter.isAllAcknowledged() : runs.isEmpty();
    if (allAcknowledged != null && told) {
      allAcknowledged.complete(null);
    }
  }

  /**
   * Stops the tasks of a node that has closed its session, and then completes {@code ended}. The
   * final statuses are not sent to the leader, but those of jobs are passed on. See {@link
   * Agent#retire}.
   *
   * @param detaches whether the tasks that can outlast this process keep running
   */
  void retire(Duration limit, boolean detaches, CompletableFuture<Void> ended) {
    Set<TaskRun> leaving = detaches ? notLasting() : Set.of();
    endAll(
            run ->
                detaches && run.isLive() && !leaving.contains(run)
                    ? NOTHING
                    : retireAndPassOn(run, limit),
            limit)
        .handleAsync((_, _) -> removeUnrecorded(leaving), loop)
        .thenCompose(removal -> removal)
        .thenRun(() -> ended.complete(null));
  }

  private CompletionStage<Void> retireAndPassOn(TaskRun run, Duration limit) {
    if (run.isOfJob() && run.isLive()) {
      return stopAndPassOn(run, cause(run, limit), (_, _) -> {});
    } else if (run.isOfJob() && !run.isAbandoned()) {
      ends.accept(run.id(), run.status());
    }
    return retire(run, limit);
  }

  /** Closes the session at once, unless {@link #shutDown} needs it for a handover. */
  void leaveUnlessHandingOver() {
    if (!handsOver()) {
      hadSession = connection.hasSession();
      // The reporter forgets its unacknowledged report with the session.
      reporter.forEachUnacknowledged(unacknowledged::put);
      leave(true);
    }
  }

  private boolean handsOver() {
    return fencing.timing().hasFailoverTime() && !connection.isClosed();
  }

  /**
   * Stops all tasks, reports them to the leader, and then completes {@code done}. See {@link
   * Agent#shutDown}.
   */
  void shutDown(Duration limit, CompletableFuture<Void> done) {
    if (handsOver()) {
      handOver(limit, done);
      return;
    }
    // The leader may be waiting for the node's restart, and would keep sending traffic to
    // containers.
    ShutdownReport report =
        newReport.apply(hadSession || runs.stream().anyMatch(AgentShutdown::isAdoptedContainer));
    unacknowledged.forEach(report::add);
    unacknowledged.clear();
    endAll(run -> shutDown(run, limit, report), limit)
        .whenComplete((_, _) -> loop.execute(() -> report.finish(done)));
  }

  /**
   * Stops a task and reports its end through the open session. A running task of a job first gets
   * some time to finish, so that its work does not have to be repeated.
   */
  private CompletionStage<Void> handOver(TaskRun run, Duration limit) {
    if (isAdoptedContainer(run)) {
      return endAdopted(
          run,
          limit,
          (task, end) -> {
            reporter.add(task, end);
            reporter.scheduleReport();
          });
    } else if (!isOfAService(run)) {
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
    if (isAdoptedContainer(run)) {
      return endAdopted(run, limit, report::add);
    } else if (!isOfAService(run) || run.isOver()) {
      return retire(run, limit);
    }
    Task task = run.assignment().task();
    StopCause cause =
        task.isDesiredAlive()
            ? cause(run, limit)
            : cause(run, limit).because(StopCause.desired(limit, task.status()).reason());
    return stopAndPassOn(run, cause, report::add);
  }

  /** Checks whether a task's container has been adopted, and the leader has not assigned it yet. */
  private static boolean isAdoptedContainer(TaskRun run) {
    return !run.isAssigned() && run.abilities().isLasting();
  }

  /** Stops a container that has no assignment yet, and passes on its end if that is verified. */
  private CompletionStage<Void> endAdopted(
      TaskRun run, Duration limit, BiConsumer<TaskId, TaskStatus> receiver) {
    // The exit of a fenced container may have been found on a copy of the machine's disk.
    boolean verified = !run.abilities().isFenced() || run.abilities().ranOnThisKernel();
    if (run.isLive()) {
      return stopAndPassOn(run, cause(run, limit), verified ? receiver : (_, _) -> {});
    } else if (verified && !run.isAbandoned()) {
      receiver.accept(run.id(), run.status());
    }
    return retire(run, limit);
  }

  /**
   * Stops a task, and passes on its final status unless the shutdown has given up on killing it.
   */
  private CompletionStage<Void> stopAndPassOn(
      TaskRun run, StopCause cause, BiConsumer<TaskId, TaskStatus> receiver) {
    return run.stopWithoutSession(cause)
        .thenAccept(end -> {
          if (!givenUp.contains(run.id())) {
            receiver.accept(run.id(), end);
            ends.accept(run.id(), end);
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
        .exceptionally(_ -> null)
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
   * Returns a stage that completes when a task has ended, or when the shutdown stops waiting for
   * it. That is so once its engine is out of reach, or once the runtime has reported that it cannot
   * kill the task and the task's grace period has passed.
   */
  private CompletionStage<Void> endOrGiveUp(
      TaskRun run, CompletableFuture<Void> ended, Duration limit) {
    MonotonicTime end = MonotonicTime.now(loop).plus(run.graceWithin(limit));
    CompletableFuture<Void> abandoned = new CompletableFuture<>();
    Runnable giveUp =
        () -> {
          givenUp.add(run.id());
          abandoned.complete(null);
        };
    run.lingered().thenRun(() -> loop.schedule(MonotonicTime.now(loop).until(end), giveUp));
    if (!ended.isDone()) {
      Callbacks.thenRun(
          run.abilities().whenOutOfReach(), () -> loop.execute(ended.isDone() ? () -> {} : giveUp));
    }
    return ended.acceptEither(abandoned, _ -> {});
  }

  void leave(boolean gracefully) {
    connection.close(gracefully);
  }
}
