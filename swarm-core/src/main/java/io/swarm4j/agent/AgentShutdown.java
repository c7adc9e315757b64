package io.swarm4j.agent;

import io.swarm4j.model.GuestServices;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The ways in which an agent ends its tasks and its session. For use on the agent's loop only. */
final class AgentShutdown {
  /** How often it is checked whether tasks still run. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final NodeId node;
  private final Loop loop;
  private final Collection<TaskRun> runs;
  private final ManagerConnection connection;
  private final StatusReporter reporter;
  private final Fencing fencing;
  private final Function<Boolean, ShutdownReport> newReport;
  private final Set<TaskId> givenUp = new HashSet<>();
  private @Nullable CompletableFuture<Void> allHeard;

  /**
   * For an agent that has not started.
   *
   * @param runs a live view of its tasks
   * @param newReport makes the last report of a node that had a session until then, or had none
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

  /** See {@link Agent#idle}. */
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

  /** Completes once each task has ended, or cannot be ended. */
  private CompletionStage<Void> endAll(
      Function<TaskRun, CompletionStage<Void>> end, Duration limit) {
    return CompletableFuture.allOf(
        runs.stream()
            .map(run -> end.apply(run).acceptEither(giveUp(run, limit), over -> {}))
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture[]::new));
  }

  /**
   * A node with a lease keeps its session until its tasks have ended: their successors must wait
   * for that, however long the grace period is. If the lease expires meanwhile, the grace is cut
   * short.
   */
  private void handOver(Duration limit, CompletableFuture<Void> done) {
    connection.announceClosing();
    CompletableFuture<Void> heard = new CompletableFuture<>();
    var unused =
        heard.thenRun(
            () -> {
              leave(true);
              done.complete(null);
            });
    endAll(run -> handOver(run, limit), limit)
        .whenCompleteAsync(
            (ended, failure) -> {
              allHeard = heard;
              loop.schedule(ShutdownReport.LIMIT, () -> heard.complete(null));
              checkAllHeard();
            },
            loop);
  }

  void checkAllHeard() {
    boolean told = connection.hasSession() ? reporter.isAllHeard() : runs.isEmpty();
    if (allHeard != null && told) {
      allHeard.complete(null);
    }
  }

  /** See {@link Agent#retire}. */
  void retire(Duration limit, CompletableFuture<Void> ended) {
    leave(true);
    endAll(run -> retire(run, limit), limit).whenComplete((done, failure) -> ended.complete(null));
  }

  /** See {@link Agent#shutDown}. */
  void shutDown(Duration limit, CompletableFuture<Void> done) {
    if (fencing.timing().hasFailoverTime() && !connection.isClosed()) {
      handOver(limit, done);
      return;
    }
    ShutdownReport report = newReport.apply(connection.hasSession());
    reporter.forEachUnheard(report::add);
    leave(true);
    endAll(run -> shutDown(run, limit, report), limit)
        .whenComplete((ended, failure) -> loop.execute(() -> report.finish(done)));
  }

  /**
   * Ends a task and reports that as any other change. A task of a job may finish first, so that its
   * work is not repeated.
   */
  private CompletionStage<Void> handOver(TaskRun run, Duration limit) {
    if (!isOfAService(run)) {
      return retire(run, limit);
    }
    if (run.assignment().service().mode().isJob()
        && run.status().state().isAfter(TaskState.READY)
        && !run.isOver()) {
      Duration toFinish = run.graceWithin(limit.multipliedBy(2).dividedBy(3));
      loop.schedule(toFinish, () -> run.stop(cause(run, limit.minus(toFinish))));
    } else {
      run.stop(cause(run, limit));
    }
    return run.over();
  }

  /** Ends a task, of which nothing is reported any more. */
  private CompletionStage<Void> retire(TaskRun run, Duration limit) {
    return run.stop(cause(run, limit).unreported());
  }

  /** The same, but its end goes into the last report of the node. */
  private CompletionStage<Void> shutDown(TaskRun run, Duration limit, ShutdownReport report) {
    if (!isOfAService(run) || run.isOver()) {
      return retire(run, limit);
    }
    Task task = run.assignment().task();
    StopCause cause =
        task.isDesiredAlive()
            ? cause(run, limit)
            : cause(run, limit).because(StopCause.desired(limit, task.status()).reason());
    return run.stop(cause.unreported())
        .thenRunAsync(
            () -> {
              if (!givenUp.contains(run.id())) { // to be left behind by its runtime is no end
                report.add(run.id(), run.withExit(cause.end(run.status(), loop.now())));
              }
            },
            loop);
  }

  /** Ends a task of a node that is no member any more, and removes it; completes on the loop. */
  CompletableFuture<Void> expel(TaskRun run) {
    Duration grace = run.isFenced() ? fencing.timing().stopGrace(run.grace()) : run.grace();
    return retire(run, grace)
        .exceptionally(failure -> null) // the removal tries again, and logs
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

  /** Completes if a task outlives its grace period from now, and cannot be ended by force. */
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
