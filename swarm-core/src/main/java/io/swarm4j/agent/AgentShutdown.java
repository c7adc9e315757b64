package io.swarm4j.agent;

import io.swarm4j.model.TaskId;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The ways in which an agent ends its tasks and its session. For use on the agent's loop only. */
final class AgentShutdown {
  /** How often it is checked whether tasks still run. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final Loop loop;
  private final Collection<TaskRun> runs;
  private final ManagerConnection connection;
  private final StatusReporter reporter;
  private final SelfFencing fencing;
  private final NodeLease lease;
  private final Function<Boolean, ShutdownReport> newReport;
  private @Nullable CompletableFuture<Void> allHeard;

  /**
   * For an agent that has not started.
   *
   * @param runs a live view of its tasks
   * @param newReport makes the last report of a node that had a session until then, or had none
   */
  AgentShutdown(
      Loop loop,
      Collection<TaskRun> runs,
      ManagerConnection connection,
      StatusReporter reporter,
      SelfFencing fencing,
      NodeLease lease,
      Function<Boolean, ShutdownReport> newReport) {
    this.loop = loop;
    this.runs = runs;
    this.connection = connection;
    this.reporter = reporter;
    this.fencing = fencing;
    this.lease = lease;
    this.newReport = newReport;
  }

  /** See {@link Agent#idle}. */
  void awaitIdle(Duration limit, Set<TaskId> staying, CompletableFuture<Void> done) {
    checkIdle(loop.now().plus(limit), staying, done);
  }

  private void checkIdle(Instant end, Set<TaskId> staying, CompletableFuture<Void> done) {
    boolean idle = runs.stream().allMatch(run -> run.isOver() || staying.contains(run.id()));
    if (idle || !loop.now().isBefore(end)) {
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
            .map(run -> end.apply(run).acceptEither(run.giveUpAfter(limit), over -> {}))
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
    endAll(run -> run.handOver(limit), limit)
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
    endAll(run -> run.retire(limit), limit).whenComplete((done, failure) -> ended.complete(null));
  }

  /** See {@link Agent#shutDown}. */
  void shutDown(Duration limit, CompletableFuture<Void> done) {
    if (lease.timing() != null && !connection.isClosed()) {
      handOver(limit, done);
      return;
    }
    ShutdownReport report = newReport.apply(connection.hasSession());
    reporter.forEachUnheard(report::add);
    leave(true);
    endAll(run -> run.shutDown(limit, report), limit)
        .whenComplete((ended, failure) -> loop.execute(() -> report.finish(done)));
  }

  void leave(boolean gracefully) {
    fencing.close();
    lease.close();
    connection.close(gracefully);
  }
}
