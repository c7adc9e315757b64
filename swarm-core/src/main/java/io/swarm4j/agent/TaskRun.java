package io.swarm4j.agent;

import io.swarm4j.agent.Container.Exit;
import io.swarm4j.agent.protocol.Assignment;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.GuestServices;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.internal.FailoverTiming;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One task on its node: the state machine from ACCEPTED to its end. For use on the agent's loop
 * only.
 */
final class TaskRun {
  private static final Logger LOG = LoggerFactory.getLogger(TaskRun.class);

  /** Variable that tells a fenced task its token. */
  static final String FENCING_TOKEN = "SWARM_FENCING_TOKEN";

  private static final String LEASE_EXPIRED = "the lease of its node has expired";

  private final Agent agent;
  private final Loop loop;
  private final TaskId id;
  private final TaskFiles files;
  private final Readiness readiness;
  private final CompletableFuture<Void> lingered = new CompletableFuture<>();
  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private @Nullable Assignment assignment;
  private @Nullable Container container;
  private TaskState desired = TaskState.READY;
  private TaskStatus status;
  private boolean stopping;
  private boolean gone;
  private boolean givenUp;
  private volatile boolean stoppedByWatchdog;

  TaskRun(Agent agent, Loop loop, TaskId id) {
    this.agent = agent;
    this.loop = loop;
    this.id = id;
    this.files = new TaskFiles(agent, loop, this);
    this.readiness = new Readiness(loop, this);
    this.status = TaskStatus.of(TaskState.ASSIGNED, loop.now(), "");
  }

  /** A task whose container was found running when the agent started. */
  static TaskRun adopted(Agent agent, Loop loop, Container container) {
    TaskRun run = new TaskRun(agent, loop, container.task());
    run.container = container;
    run.status = TaskStatus.of(TaskState.RUNNING, loop.now(), "started");
    run.watchExit(container);
    return run;
  }

  TaskId id() {
    return id;
  }

  TaskStatus status() {
    return status;
  }

  @Nullable Container container() {
    return container;
  }

  /** Whether nothing runs, or will run, for it any more. */
  boolean isOver() {
    return status.state().isTerminal();
  }

  /** Whether nothing is reported of it any more. */
  boolean isAbandoned() {
    return gone;
  }

  /** Whether it is neither over nor abandoned. */
  boolean isLive() {
    return !gone && !isOver();
  }

  /** Whether its container was told to stop. */
  boolean isStopping() {
    return stopping;
  }

  /** What a manager has asked last; only if it {@linkplain #isAssigned has}. */
  Assignment assignment() {
    return Objects.requireNonNull(assignment);
  }

  /** Changes its status within its state. */
  void report(TaskStatus changed) {
    status = changed;
    agent.changed(this);
  }

  /** Whether a manager of this session or an earlier one has asked for it. */
  boolean isAssigned() {
    return assignment != null;
  }

  /**
   * The task was started here in an earlier life of the node, and nothing is left of it. It has
   * ended with the node, which is no failure of its own; a task is used once, so another follows.
   */
  void mourn(Assignment latest) {
    assignment = latest;
    status = latest.task().status();
    if (latest.task().isDesiredAlive()) {
      String detail = TaskEnds.NODE_RESTARTED;
      become(TaskState.FAILED, "started", detail, new Reason.NodeLost(agent.node(), detail));
    } else {
      become(TaskState.SHUTDOWN, "shutdown", status.err(), cause(latest));
    }
  }

  /** Takes what the manager wants now; a desired state that goes back is ignored. */
  void update(Assignment latest) {
    boolean adopted = assignment == null && container != null;
    assignment = latest;
    TaskState wanted = latest.task().desiredState();
    if (wanted.isAfter(desired)) {
      desired = wanted;
    }
    try {
      if (adopted) {
        resume(latest);
      }
      if (container == null && !status.state().isTerminal()) {
        accept(latest);
      } else {
        advance();
        files.refresh();
      }
    } catch (RuntimeException fault) {
      fail(fault); // one task's fault is not to harm the others of its message
    }
  }

  /** A container that was found running is watched over as before. */
  private void resume(Assignment latest) {
    TaskStatus known = latest.task().status();
    if (status.state() == TaskState.RUNNING && !known.state().isTerminal()) {
      boolean healthy = known.state() == TaskState.RUNNING;
      status =
          healthy
              ? inReach(latest.task())
              : new TaskStatus(
                  TaskState.STARTING, loop.now(), "starting", "", null, known.container());
      Container running = Objects.requireNonNull(container);
      if (known.container() == null) { // the earlier life could not tell any more
        then(running.start(), this::found);
      } else {
        watch(running);
      }
    }
    agent.changed(this);
  }

  private void found(ContainerStatus running) {
    if (!stopping && !status.state().isTerminal()) {
      status = status.withContainer(running);
      watch(Objects.requireNonNull(container));
      files.refresh();
    }
  }

  private void watch(Container running) {
    readiness.watch(running);
    readiness.followAddress(running);
    readiness.followPorts(running);
  }

  /** What is known of a running task, without that its node is unreachable. */
  private static TaskStatus inReach(Task running) {
    TaskStatus known = running.status();
    return running.isDesiredAlive() && known.reason() instanceof Reason.NodeLost
        ? known.because(null, known.err())
        : known;
  }

  private void accept(Assignment latest) {
    if (desired.isAfter(TaskState.COMPLETE)) {
      become(TaskState.SHUTDOWN, "shutdown", "", new Reason.Stopped("never started"));
      return;
    }
    if (agent.isClosing()) {
      endWithNode(ShutdownReport.WHY);
      return;
    }
    Container made = agent.runtime().create(files.context(latest));
    container = made;
    become(TaskState.ACCEPTED, "accepted");
    become(TaskState.PREPARING, "preparing");
    made.onProgress(reason -> loop.execute(() -> progress(reason)));
    made.onLinger(why -> loop.execute(() -> lingers(why)));
    readiness.followAddress(made);
    then(made.prepare(), done -> prepared());
  }

  private void progress(Reason reason) {
    if (!gone && status.state() == TaskState.PREPARING) {
      status = status.because(reason, "");
      agent.changed(this);
    } else if (reason instanceof Reason.AwaitingHealth why && readiness.awaitsPort()) {
      status = files.redacted(status.because(status.reason(), why.detail()));
      agent.changed(this);
    }
  }

  private void lingers(String why) {
    lingered.complete(null);
    if (!gone && !status.state().isTerminal()) {
      readiness.close();
      status = status.stopping(loop.now(), why);
      agent.changed(this);
    }
  }

  private void prepared() {
    if (status.state() == TaskState.PREPARING) {
      become(TaskState.READY, "prepared");
      advance();
    }
  }

  /** Takes the next step towards the desired state, if there is one. */
  void advance() {
    if (status.state().isTerminal()) {
      return;
    }
    if (desired.isAfter(TaskState.COMPLETE)) {
      stop();
    } else if (desired.isAfter(TaskState.READY) && status.state() == TaskState.READY && !stopping) {
      if (!isFenced() || agent.mayStartFenced()) {
        start();
      }
    }
  }

  private void start() {
    Container present = Objects.requireNonNull(container);
    become(TaskState.STARTING, "starting");
    then(present.start(), this::started);
  }

  private void started(ContainerStatus started) {
    Container present = Objects.requireNonNull(container);
    status = status.withContainer(started.withPayloads(files.givenVersions()));
    watchExit(present);
    if (!stopping && !status.isStopping() && !status.state().isTerminal()) {
      readiness.followPorts(present);
      readiness.watch(present);
      files.refresh();
    }
  }

  void unhealthy(Reason.Unhealthy reason) {
    if (status.state().isTerminal() || stopping) {
      return;
    }
    Container present = Objects.requireNonNull(container);
    readiness.close();
    stopping = true;
    stopped(
        present.stop(grace()),
        () ->
            become(
                TaskState.FAILED,
                "unhealthy",
                "task: non-zero exit (137): unhealthy container",
                reason));
  }

  /**
   * How long it may keep running while the node hears of no manager; null if that does not matter.
   */
  @Nullable Duration isolationLimit() {
    if (assignment == null || container == null || stopping || status.state().isTerminal()) {
      return null;
    }
    DisconnectPolicy policy = assignment.service().disconnect();
    FailoverTiming timing = agent.lease().timing();
    if (policy instanceof DisconnectPolicy.StopAfter stop) {
      return timing != null && stop.after().compareTo(timing.lease()) < 0
          ? timing.lease()
          : stop.after();
    }
    return timing == null && policy instanceof DisconnectPolicy.Fence fence ? fence.after() : null;
  }

  boolean isFenced() {
    return assignment != null && assignment.service().isFenced();
  }

  /** Ends it within {@code grace}, also if it is stopping already with more time. */
  void loseLease(Duration grace) {
    leaveNode(grace, LEASE_EXPIRED);
  }

  /** However its container ends from now on, that is not its own result. Any thread. */
  void stoppedByWatchdog() {
    stoppedByWatchdog = true;
  }

  /**
   * Ends it because its node closes, and reports that as any other change. A task of a job may
   * finish first, lest its work be repeated.
   *
   * @param limit longest time until it is ended by force
   * @return completes once it has ended
   */
  CompletionStage<Void> handOver(Duration limit) {
    Assignment last = assignment;
    if (last == null || GuestServices.isGuest(last.service())) {
      return retire(limit);
    }
    if (last.service().mode().isJob() && status.state().isAfter(TaskState.READY) && !isOver()) {
      Duration toFinish = shorter(grace(), limit.multipliedBy(2).dividedBy(3));
      loop.schedule(toFinish, () -> leaveNode(limit.minus(toFinish), ShutdownReport.WHY));
    } else {
      leaveNode(limit, ShutdownReport.WHY);
    }
    return over;
  }

  private void leaveNode(Duration limit, String why) {
    if (container == null || isOver() || gone) {
      return;
    }
    boolean first = !stopping;
    stopping = true;
    CompletionStage<Void> stop = container.stop(shorter(grace(), limit));
    if (first) {
      readiness.close();
      stopped(stop, () -> endWithNode(why));
    }
  }

  private void endWithNode(String why) {
    Exit exit = container == null ? null : now(container.exit());
    if (exit != null) {
      withExitCode(exit.code());
    }
    become(TaskState.SHUTDOWN, "shutdown", why, new Reason.NodeLost(agent.node(), why));
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  /** Ends it, because the node has heard of no manager for {@code limit}. */
  void isolate(Duration limit) {
    String text = "the node heard of no manager for " + limit;
    readiness.close();
    stopping = true;
    stopped(
        Objects.requireNonNull(container).stop(grace()),
        () -> become(TaskState.FAILED, "stopped", text, new Reason.NodeLost(agent.node(), text)));
  }

  private void watchExit(Container present) {
    then(present.exit(), this::exited);
  }

  private void exited(Exit exit) {
    if (status.state().isTerminal() || stopping) {
      return; // the stop that caused it reports the end
    }
    readiness.close();
    withExitCode(exit.code());
    if (stoppedByWatchdog) {
      endWithNode(LEASE_EXPIRED);
    } else if (exit.code() == 0 && exit.reason() instanceof Reason.StartFailed) {
      become(TaskState.FAILED, "started", exit.message(), exit.reason());
    } else if (exit.code() == 0) {
      become(TaskState.COMPLETE, "finished", "", exit.reason());
    } else {
      String detail = exit.outOfMemory() ? "out of memory" : exit.message();
      String err =
          "task: non-zero exit (" + exit.code() + ")" + (detail.isEmpty() ? "" : ": " + detail);
      become(TaskState.FAILED, "started", err, exit.reason());
    }
  }

  private void withExitCode(int code) {
    ContainerStatus old = status.container();
    if (old != null) {
      status = status.withContainer(old.ended(code));
    }
  }

  private void stop() {
    if (stopping) {
      return;
    }
    stopping = true;
    readiness.close();
    Container present = Objects.requireNonNull(container);
    Assignment last = assignment();
    stopped(
        present.stop(grace()),
        () -> {
          Exit exit = now(present.exit());
          if (exit != null) {
            withExitCode(exit.code());
          }
          TaskStatus told = last.task().status();
          become(TaskState.SHUTDOWN, "shutdown", told.isStopping() ? "" : told.err(), cause(last));
        });
  }

  private static Reason cause(Assignment assignment) {
    return Objects.requireNonNullElse(
        assignment.task().status().reason(), new Reason.Stopped("desired"));
  }

  /** Continues on the loop once a container is stopped, in good order or not. */
  private void stopped(CompletionStage<Void> stop, Runnable next) {
    stop.whenComplete(
        (done, failure) ->
            loop.execute(
                () -> {
                  if (failure != null) {
                    LOG.warn("task {} could not be stopped in good order", id, failure);
                  }
                  next.run();
                }));
  }

  private static @Nullable Exit now(CompletionStage<Exit> stage) {
    return stage.toCompletableFuture().isCompletedExceptionally()
        ? null
        : stage.toCompletableFuture().getNow(null);
  }

  private Duration grace() {
    return assignment == null
        ? io.swarm4j.model.ContainerSpec.DEFAULT_STOP_GRACE
        : assignment.service().task().container().effectiveStopGrace();
  }

  private void fail(Throwable failure) {
    if (stoppedByWatchdog) {
      loseLease(Duration.ZERO);
      return;
    }
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    String text = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    Reason reason =
        cause instanceof TaskFailure typed ? typed.reason() : new Reason.StartFailed(text);
    boolean before = status.state().isBefore(TaskState.STARTING);
    become(
        before ? TaskState.REJECTED : TaskState.FAILED,
        before ? "preparing" : "starting",
        text,
        reason);
  }

  private void become(TaskState state, String message) {
    become(state, message, "", Reason.InProgress.of(state));
  }

  void become(TaskState state, String message, String err, @Nullable Reason reason) {
    if (!gone && state.isAfter(status.state())) {
      status =
          files.redacted(
              unlessAnswered(
                  new TaskStatus(
                      state,
                      loop.now(),
                      message,
                      err,
                      reason,
                      status.container(),
                      status.health())));
      agent.changed(this);
      if (state.isTerminal()) {
        over.complete(null);
      }
    }
  }

  /** A task of a job that has left a result has completed, whatever made it end. */
  private TaskStatus unlessAnswered(TaskStatus next) {
    Exit exit = container == null || !next.state().isTerminal() ? null : now(container.exit());
    ContainerStatus ran = next.container();
    if (exit == null
        || exit.result() == null
        || ran == null
        || assignment == null
        || !assignment.service().mode().isJob()) {
      return next;
    }
    ContainerStatus answered = ran.ended(exit.code()).withResult(exit.result());
    return new TaskStatus(
        TaskState.COMPLETE, next.at(), "finished", "", exit.reason(), answered, next.health());
  }

  /** Continues on the loop with what a stage brings; at once if it is there already. */
  private <T> void then(CompletionStage<T> stage, Consumer<? super T> next) {
    stage.whenComplete(
        (value, failure) -> {
          Runnable step =
              () -> {
                if (gone) {
                  return;
                }
                if (failure == null) {
                  next.accept(value);
                } else if (!status.state().isTerminal() && !stopping) {
                  fail(failure);
                }
              };
          if (loop.isCurrent()) {
            step.run();
          } else {
            loop.execute(step);
          }
        });
  }

  /** Removes the container with all its traces; nothing is reported any more. */
  void remove() {
    abandon();
    if (container != null) {
      container
          .remove()
          .whenComplete(
              (done, failure) -> {
                if (failure != null) {
                  LOG.warn("task {} left something behind", id, failure);
                }
              });
    }
  }

  /** Ends the container in good order, and then removes it; completes on the loop. */
  CompletableFuture<Void> expel() {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    FailoverTiming timing = agent.lease().timing();
    stopped(
        retire(isFenced() && timing != null ? timing.stopGrace() : grace()), // its successor starts
        () -> {
          remove();
          ended.complete(null);
        });
    return ended;
  }

  /** Ends the container in good order; nothing is reported any more. */
  CompletionStage<Void> retire(Duration limit) {
    abandon();
    if (container == null) {
      return CompletableFuture.completedFuture(null);
    }
    return container.stop(shorter(grace(), limit));
  }

  /** The same as {@link #retire}, and adds its end to the last report of its node. */
  CompletionStage<Void> shutDown(Duration limit, ShutdownReport report) {
    Assignment last = assignment;
    if (last == null || isOver() || GuestServices.isGuest(last.service())) {
      return retire(limit);
    }
    Reason why =
        last.task().isDesiredAlive()
            ? new Reason.NodeLost(agent.node(), ShutdownReport.WHY)
            : cause(last);
    return retire(limit)
        .thenRunAsync(
            () -> {
              if (givenUp) {
                return; // its runtime has left it behind, which is no end
              }
              Exit exit = container == null ? null : now(container.exit());
              if (exit != null) {
                withExitCode(exit.code());
              }
              report.add(
                  id,
                  unlessAnswered(
                      new TaskStatus(
                          TaskState.SHUTDOWN,
                          loop.now(),
                          "shutdown",
                          ShutdownReport.WHY,
                          why,
                          status.container())));
            },
            loop);
  }

  /**
   * Completes if a task that is retired now outlives its grace period and cannot be ended by force.
   */
  CompletionStage<Void> giveUpAfter(Duration limit) {
    Instant end = loop.now().plus(shorter(grace(), limit));
    CompletableFuture<Void> abandoned = new CompletableFuture<>();
    Runnable giveUp =
        () -> {
          givenUp = true;
          abandoned.complete(null);
        };
    var unused = lingered.thenRun(() -> loop.schedule(Duration.between(loop.now(), end), giveUp));
    return abandoned;
  }

  /** Lets go without touching the container. */
  void abandon() {
    gone = true;
    over.complete(null);
    readiness.close();
  }
}
