package io.swarm4j.agent;

import io.swarm4j.agent.Container.Exit;
import io.swarm4j.agent.protocol.Assignment;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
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
    run.then(container.exit(), run::exited);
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
   * The task was started here in a previous incarnation of the node, and nothing is left of it. It
   * has ended with the node, which is no failure of its own; a task is used once, so another
   * follows.
   */
  void markLost(Assignment latest) {
    assignment = latest;
    status = latest.task().status();
    if (latest.task().isDesiredAlive()) {
      String detail = TaskEnds.NODE_RESTARTED;
      become(TaskState.FAILED, "started", detail, new Reason.NodeLost(agent.node(), detail));
    } else {
      become(
          TaskState.SHUTDOWN,
          "shutdown",
          status.err(),
          StopCause.desired(Duration.ZERO, status).reason());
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
      if (container == null && !isOver()) {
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
    if (isFenced() && isOver() && known.state().isTerminal()) {
      // The container was found ended. It may be a copy of one that still runs on another machine.
      abandon();
      return;
    }
    if (status.state() == TaskState.RUNNING && !known.state().isTerminal()) {
      boolean healthy = known.state() == TaskState.RUNNING;
      status =
          healthy
              ? inReach(latest.task())
              : new TaskStatus(
                  TaskState.STARTING, loop.now(), "starting", "", null, known.container());
      Container running = Objects.requireNonNull(container);
      if (known.container() == null) { // the previous incarnation could not tell any more
        then(running.start(), this::found);
      } else {
        watch(running);
      }
    }
    agent.changed(this);
  }

  private void found(ContainerStatus running) {
    if (!stopping && !isOver()) {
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
      become(StopCause.nodeShutDown(Duration.ZERO, agent.node()).end(status, loop.now()));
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
    if (isLive()) {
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
    if (isOver() || stopping) {
      return;
    }
    if (desired.isAfter(TaskState.COMPLETE)) {
      stop(StopCause.desired(grace(), assignment().task().status()));
    } else if (desired.isAfter(TaskState.READY) && status.state() == TaskState.READY) {
      if (agent.admit(this)) {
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
    then(present.exit(), this::exited);
    if (!stopping && !status.isStopping() && !isOver()) {
      readiness.followPorts(present);
      readiness.watch(present);
      files.refresh();
    }
  }

  boolean isFenced() {
    return assignment != null && assignment.service().isFenced();
  }

  /** Its own stop grace period. */
  Duration grace() {
    return assignment == null
        ? ContainerSpec.DEFAULT_STOP_GRACE
        : assignment.service().task().container().effectiveStopGrace();
  }

  /** The same, but no more than {@code limit}. */
  Duration graceWithin(Duration limit) {
    return grace().compareTo(limit) < 0 ? grace() : limit;
  }

  /**
   * The one way to stop a task. The first cause gives its final status; a later one can only
   * shorten the grace period.
   *
   * @return completes on any thread once the container has stopped
   */
  CompletionStage<Void> stop(StopCause cause) {
    if (!cause.reported()) {
      abandon();
    }
    if (container == null || (cause.reported() && !isLive())) {
      return CompletableFuture.completedFuture(null);
    }
    boolean first = !stopping;
    stopping = true;
    readiness.close();
    CompletionStage<Void> stopped = container.stop(cause.grace());
    if (first) {
      stopped.whenCompleteAsync(
          (done, failure) -> {
            if (failure != null) {
              LOG.warn("task {} could not be stopped gracefully", id, failure);
            }
            become(cause.end(status, loop.now()));
          },
          loop);
    }
    return stopped;
  }

  private void exited(Exit exit) {
    if (isOver() || stopping) {
      return; // the stop that caused it reports the end
    }
    readiness.close();
    end(FinalStatus.exited(status, loop.now(), exit));
  }

  private void fail(Throwable failure) {
    end(FinalStatus.failed(status, loop.now(), failure));
  }

  /** Once its lease has expired, how a task ends is not its own result. */
  private void end(TaskStatus own) {
    StopCause expiry = agent.expiry(this);
    if (expiry == null) {
      become(own);
    } else {
      stop(expiry);
    }
  }

  private void become(TaskState state, String message) {
    become(state, message, "", Reason.InProgress.of(state));
  }

  void become(TaskState state, String message, String err, @Nullable Reason reason) {
    become(
        new TaskStatus(
            state, loop.now(), message, err, reason, status.container(), status.health()));
  }

  private void become(TaskStatus next) {
    if (!gone && next.state().isAfter(status.state())) {
      report(files.redacted(withExit(next)));
      if (isOver()) {
        over.complete(null);
      }
    }
  }

  /** Adds to a final status how the container has ended. */
  TaskStatus withExit(TaskStatus next) {
    boolean job = assignment != null && assignment.service().mode().isJob();
    return container == null || !next.state().isTerminal()
        ? next
        : FinalStatus.withExit(next, container, job);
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
                } else if (!isOver() && !stopping) {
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

  /** Completes once it has ended or is abandoned. */
  CompletionStage<Void> over() {
    return over;
  }

  /** Completes if its runtime says that it cannot be ended by force. */
  CompletionStage<Void> lingered() {
    return lingered;
  }

  /** Lets go without touching the container. */
  void abandon() {
    gone = true;
    over.complete(null);
    readiness.close();
  }
}
