package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.Container.Exit;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.internal.protocol.Assignment;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.FormerTexts;
import io.swarm4j.model.internal.StaleImages;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine of one task on its node. It moves the task's {@link Container} from {@code
 * ACCEPTED} towards the desired state, and reports each new status to the {@link Agent}.
 *
 * <p>This class owns the task's latest assignment, its container and its status. Both the actual
 * and the desired state only move forward, so late or repeated messages do no harm. In return, a
 * task that has ended is never restarted, and the leader must create a new task instead.
 *
 * <p>This class is confined to the agent's loop. The results of the container's asynchronous
 * operations are passed back to that loop.
 */
final class TaskRun {
  private static final Logger LOG = LoggerFactory.getLogger(TaskRun.class);

  /**
   * The name of the environment variable that holds a task's fencing token. The token is a number
   * that is higher for each new task of the same slot. The variable is set only for tasks that must
   * never run at the same time as their replacement.
   */
  static final String FENCING_TOKEN = "SWARM_FENCING_TOKEN";

  private final Agent agent;
  private final Loop loop;
  private final TaskId id;
  private final TaskFiles files;
  private final Readiness readiness;
  private final StartGate gate;
  private final CompletableFuture<Void> lingered = new CompletableFuture<>();
  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private @Nullable Assignment assignment;
  private @Nullable Container container;
  private @Nullable VolumeGate volumes;
  private @Nullable CompletionStage<ContainerStatus> start;
  private TaskState desired = TaskState.READY;
  private TaskStatus status;
  private boolean stopping;
  private boolean abandoned;
  private boolean endRecorded;
  private String staleImage = "";

  TaskRun(Agent agent, Loop loop, TaskId id) {
    this.agent = agent;
    this.loop = loop;
    this.id = id;
    this.files = new TaskFiles(agent, loop, this);
    this.readiness = new Readiness(loop, this);
    this.gate = new StartGate(loop, this);
    this.status = TaskStatus.of(TaskState.ASSIGNED, loop.now(), "");
  }

  /**
   * Creates the state machine for a container that the runtime recovered when the agent started.
   * The task has no assignment until the leader sends one.
   */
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

  /** Returns whether the task has reached a terminal state. */
  boolean isOver() {
    return status.state().isTerminal();
  }

  /**
   * Returns whether the agent has stopped tracking the task, so that no further status is reported.
   */
  boolean isAbandoned() {
    return abandoned;
  }

  /** Returns whether the task has neither reached a terminal state nor been abandoned. */
  boolean isLive() {
    return !abandoned && !isOver();
  }

  /** Returns whether the task's container has been told to stop. */
  boolean isStopping() {
    return stopping;
  }

  /**
   * Returns the task's latest assignment. This method may be called only if {@link #isAssigned}
   * returns true.
   */
  Assignment assignment() {
    return Objects.requireNonNull(assignment);
  }

  /** Returns the scope of the task, or the default scope until the task has been assigned. */
  String scope() {
    return assignment == null ? Scope.DEFAULT : assignment.task().scope();
  }

  /**
   * Sets the task's status and notifies the agent. The new status may have the same {@code
   * TaskState} as the old one. In contrast, the {@code become} methods ignore a status that does
   * not advance the state.
   */
  void report(TaskStatus changed) {
    status = changed;
    agent.changed(this);
  }

  /**
   * Returns whether the agent has received an assignment for this task, in the current session or
   * an earlier one.
   */
  boolean isAssigned() {
    return assignment != null;
  }

  /**
   * Marks a task as ended because its container no longer exists, as after a restart of the node.
   * The status names the node as the cause, rather than a failure of the task. The task is not
   * started again, because a task never runs twice. The leader creates a replacement instead.
   */
  void markLost(Assignment latest, String detail) {
    assignment = latest;
    status = latest.task().status();
    if (latest.task().isDesiredAlive()) {
      become(TaskState.FAILED, "started", detail, new Reason.NodeLost(agent.node(), detail));
    } else {
      become(
          TaskState.SHUTDOWN,
          "shutdown",
          status.err(),
          StopCause.desired(Duration.ZERO, status).reason());
    }
  }

  /**
   * Applies a new assignment and advances the task towards its desired state. A desired state that
   * is earlier than the current desired state is ignored.
   */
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
      if (latest.volumes() != null && !desired.isAfter(TaskState.COMPLETE)) {
        volumes().update(latest.volumes());
      }
      if (container == null && !isOver()) {
        accept(latest);
      } else {
        shareVolumes();
        advance();
        files.refresh();
      }
    } catch (RuntimeException fault) {
      // Fail only this task, so that the other assignments in the message are still applied.
      fail(fault);
    }
  }

  /**
   * Resumes monitoring a container that the agent found at startup, when the first assignment for
   * it arrives. Monitoring starts from the status that the leader has stored.
   */
  private void resume(Assignment latest) {
    TaskStatus known = latest.task().status();
    if (isFenced() && isOver() && known.state().isTerminal()) {
      if (abilities().ranOnThisKernel()) {
        // The report spares the leader the rest of the lease and the fence command.
        status =
            StopCause.withNode(Duration.ZERO, agent.node(), FormerTexts.NODE_RESTARTED)
                .end(known, loop.now());
        agent.changed(this);
        return;
      }
      // Stops tracking the task without reporting that it has exited. This machine may be a copy of
      // another machine, on which the original container is still running.
      abandon();
      return;
    }
    Exit exit = exit();
    if (isOver() && !stopping && exit != null && !known.state().isTerminal()) {
      // The status of an exit depends on the spec, and nothing has been reported without it.
      status = files.redacted(withExit(exitStatus(known, exit)));
    } else if (status.state() == TaskState.RUNNING && !known.state().isTerminal()) {
      boolean healthy = known.state() == TaskState.RUNNING;
      status =
          healthy
              ? withoutNodeLostReason(latest.task())
              : new TaskStatus(
                  TaskState.STARTING, loop.now(), "starting", "", null, known.container());
      Container running = Objects.requireNonNull(container);
      passContext(latest);
      // Fetches the container's status if the leader has none. This happens if the node restarted
      // before it could report that status.
      if (known.container() == null) {
        then(running.start(), this::found);
      } else {
        watch(running);
      }
      if (abilities().keepsVolumeData()) {
        volumes().adopted(abilities());
      }
      replaceAtDefect();
    }
    agent.changed(this);
  }

  private void passContext(Assignment latest) {
    if (abilities().isLasting()) {
      try {
        abilities().resume(new TaskTemplates(agent, latest).context());
      } catch (InvalidSpecException outdated) {
        // The container runs with the values that its templates had at its start.
        LOG.debug("the templates of the adopted task {} cannot be expanded", id, outdated);
      }
    }
  }

  private void found(ContainerStatus running) {
    if (!stopping && !isOver()) {
      status = status.withContainer(running);
      watch(Objects.requireNonNull(container));
      files.refresh();
    }
  }

  private VolumeGate volumes() {
    volumes = volumes == null ? new VolumeGate(agent, loop, this) : volumes;
    return volumes;
  }

  /**
   * Returns the encoded description of the task's data for the leader, or null if there is none.
   */
  @Nullable Payload dataUse() {
    return volumes == null || !isLive() ? null : volumes.dataUse();
  }

  /** Handles the leader's acknowledgement of a status that this node has reported. */
  void acknowledged(TaskStatus reported) {
    if (volumes != null) {
      volumes.acknowledged(reported);
    }
  }

  private void watch(Container running) {
    readiness.watch(running);
    readiness.followAddress(running);
    readiness.followPorts(running);
  }

  /**
   * Returns the status that the leader has stored for a running task, with any {@code NodeLost}
   * reason removed. That reason is kept if the task has been ordered to stop.
   */
  private static TaskStatus withoutNodeLostReason(Task running) {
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
    if (FenceLabels.isSingleWriter(latest.service()) && !abilities().hasLeaseGuard()) {
      String text =
          "the runtime of this image has no lease guard, which a single writer needs; run the task as a container or a host process";
      throw new TaskFailure(new Reason.StartFailed(text), text);
    }
    become(TaskState.ACCEPTED, "accepted");
    become(TaskState.PREPARING, "preparing");
    made.onProgress(reason -> loop.execute(() -> progress(reason)));
    made.onLinger(why -> loop.execute(() -> lingers(why)));
    readiness.followAddress(made);
    Runnable prepare = () -> then(made.prepare(), _ -> prepared());
    if (volumes == null && !abilities().keepsVolumeData()) {
      prepare.run();
    } else {
      volumes().beforePreparation(prepare);
    }
  }

  /** Runs a step that was delayed, and fails the task if the step throws. */
  void attempt(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException fault) {
      fail(fault);
    }
  }

  private void progress(Reason reason) {
    if (!StaleImages.noteIn(reason).isEmpty()) {
      staleImage = StaleImages.noteIn(reason);
    } else if (!abandoned && status.state() == TaskState.PREPARING) {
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

  /** Starts or stops the task if its desired state requires that. */
  void advance() {
    if (isOver() || stopping) {
      return;
    }
    if (desired.isAfter(TaskState.COMPLETE)) {
      stop(StopCause.desired(grace(), assignment().task().status()));
    } else if (desired.isAfter(TaskState.READY) && status.state() == TaskState.READY) {
      if (volumes == null) {
        passGate();
      } else {
        volumes.beforeStart(this::passGate);
      }
    }
  }

  private void shareVolumes() {
    if (abilities().keepsVolumeData()) {
      abilities().share(VolumeSharing.of(assignment().service()));
    }
  }

  private void passGate() {
    if (abilities().keepsVolumeData()) {
      shareVolumes();
      gate.pass(abilities(), this::startIfAdmitted);
    } else {
      startIfAdmitted();
    }
  }

  private void startIfAdmitted() {
    String transferred = agent.transfers().awaitedBy(this);
    if (transferred != null) {
      report(status.because(null, "waiting for the transfer of volume " + transferred));
      return;
    } else if (!agent.admit(this)) {
      return;
    }
    Container present = Objects.requireNonNull(container);
    become(TaskState.STARTING, "starting");
    start = present.start();
    then(start, this::started);
  }

  private void started(ContainerStatus started) {
    Container present = Objects.requireNonNull(container);
    status = status.withContainer(started.withPayloads(files.givenVersions()));
    if (volumes != null) {
      volumes.started(started);
    }
    then(present.exit(), this::exited);
    if (!stopping && !status.isStopping() && !isOver()) {
      readiness.followPorts(present);
      readiness.watch(present);
      files.refresh();
      replaceAtDefect();
    }
  }

  private void replaceAtDefect() {
    ContainerAbilities lasting = abilities();
    if (lasting.isLasting()) {
      if (!assignment().service().mode().isJob()) {
        lasting.restartsOn(assignment().service().task().effectiveRestart().condition());
      }
      then(lasting.defect(), defect -> replace(defect, lasting.wasStartedAgain()));
    }
  }

  private void replace(String defect, boolean startedAgain) {
    if (isOver() && !stopping && startedAgain && !assignment().service().mode().isJob()) {
      // The operator wants the service to run, so the exit no longer counts as the task's result.
      TaskState state = status.state() == TaskState.COMPLETE ? TaskState.SHUTDOWN : status.state();
      TaskStatus amended =
          status.withState(state).because(new Reason.NodeLost(agent.node(), defect), defect);
      report(TaskEnds.marked(amended, TaskStatus.Mark.STARTED_AGAIN));
    }
    if (isOver() || stopping || desired.isAfter(TaskState.COMPLETE)) {
      return;
    }
    LOG.warn("task {} is replaced, because {}", id, defect);
    StopCause cause = StopCause.withNode(grace(), agent.node(), defect);
    // With this reason, the task gets no new connections during its grace period.
    report(status.because(cause.reason(), defect));
    stop(cause);
  }

  boolean isFenced() {
    return assignment != null && assignment.service().isFenced();
  }

  /**
   * Returns the stop grace period from the task's spec, or the default if the task has no
   * assignment yet.
   */
  Duration grace() {
    return assignment == null
        ? ContainerSpec.DEFAULT_STOP_GRACE
        : assignment.service().task().container().effectiveStopGrace();
  }

  /** Returns the task's stop grace period, but at most {@code limit}. */
  Duration graceWithin(Duration limit) {
    return grace().compareTo(limit) < 0 ? grace() : limit;
  }

  /**
   * Stops the task. If this method is called several times, the {@code cause} argument of the first
   * call determines the task's final status. A later call can only shorten the grace period.
   *
   * @return a stage that completes on any thread once the container has stopped
   */
  CompletionStage<Void> stop(StopCause cause) {
    if (!cause.reported()) {
      abandon();
    }
    if (container == null || (cause.reported() && !isLive())) {
      return CompletableFuture.completedFuture(null);
    }
    agent.transfers().beforeStop(this);
    boolean first = !stopping;
    stopping = true;
    if (volumes != null) {
      volumes.check();
    }
    readiness.close();
    CompletionStage<Void> stopped = container.stop(cause.grace());
    if (first) {
      stopped.whenCompleteAsync(
          (_, failure) -> {
            if (failure != null) {
              LOG.warn("task {} could not be stopped gracefully", id, failure);
            }
            if (failure != null && isFenced() && status.state().isAfter(TaskState.READY)) {
              lingers(
                  "the node could not stop the task, so its successor waits until it has exited");
              Objects.requireNonNull(container)
                  .exit()
                  .whenCompleteAsync((_, _) -> become(cause.end(status, loop.now())), loop);
              return;
            }
            become(cause.end(status, loop.now()));
          },
          loop);
    }
    return stopped;
  }

  /**
   * Abandons and stops a task whose node has closed its session, and derives the task's final
   * status. The task of a job keeps its own outcome if it had ended before the stop signal.
   *
   * @return a stage that completes on the loop once the container has stopped
   */
  CompletionStage<TaskStatus> stopWithoutSession(StopCause cause) {
    boolean endedFirst = !stopping && exit() != null && agent.expiry(this) == null;
    return stop(cause.unreported())
        .thenApplyAsync(
            _ -> {
              // An abandoned task ignores the end of its start, but its code may have run.
              ContainerStatus ran = status.container() == null ? valueOf(start) : null;
              TaskStatus last = ran == null ? status : status.withContainer(ran);
              Exit exit = exit();
              boolean unasked = abilities().hasEndedUnasked(endedFirst);
              return files.redacted(
                  withExit(
                      isOfJob() && unasked && exit != null
                          ? exitStatus(last, exit)
                          : cause.end(last, loop.now())));
            },
            loop);
  }

  private @Nullable Exit exit() {
    return container == null ? null : valueOf(container.exit());
  }

  private static <T> @Nullable T valueOf(@Nullable CompletionStage<T> stage) {
    CompletableFuture<T> future = stage == null ? null : stage.toCompletableFuture();
    return future == null || future.isCompletedExceptionally() ? null : future.getNow(null);
  }

  /** Records that the leader has stored the end of this task. */
  void endRecorded() {
    endRecorded = true;
    abilities().endRecorded();
  }

  boolean isEndRecorded() {
    return endRecorded;
  }

  /**
   * Checks whether the task's container is beyond this process, because its runtime is detached.
   */
  boolean isDetached() {
    return abilities().isDetached();
  }

  /**
   * Checks whether only a running agent can enforce the task's disconnect policy. Until an adopted
   * task is assigned, its fencing token is all that is known of that policy.
   */
  boolean needsLease() {
    return assignment == null
        ? abilities().isFenced()
        : isFenced()
            || FenceLabels.policy(assignment.service()) instanceof DisconnectPolicy.StopAfter;
  }

  boolean isOfJob() {
    return assignment != null && assignment.service().mode().isJob();
  }

  private void exited(Exit exit) {
    if (isOver() || stopping) {
      return; // If the task is being stopped, stop() reports the final status.
    }
    readiness.close();
    end(exitStatus(status, exit));
  }

  private TaskStatus exitStatus(TaskStatus last, Exit exit) {
    TaskStatus end =
        FinalStatus.exited(
            last, loop.now(), exit, abilities().endFacts(), agent.node(), assignment);
    if (end.endCause() == TaskStatus.EndCause.UNKNOWN
        && abilities().endFacts().restartedUnseen()
        && end.state() != TaskState.SHUTDOWN
        && !assignment().service().mode().isJob()
        && !assignment().task().state().isTerminal()) {
      LOG.warn(
          "task={} keeps its exit code {}, because its restart condition is none, but a restart of its"
              + " engine or machine may have stopped it before it had finished",
          assignment().name(),
          exit.code());
    }
    return end;
  }

  ContainerAbilities abilities() {
    return ContainerAbilities.of(container);
  }

  private void fail(Throwable failure) {
    end(FinalStatus.failed(status, loop.now(), failure));
  }

  /**
   * Ends the task with the given status. If the node's lease to run the task has expired, the task
   * ends with the status for an expired lease instead, because the expiry may have caused the task
   * to exit.
   */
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
            state,
            loop.now(),
            message,
            err,
            reason,
            status.container(),
            status.health(),
            Set.of(),
            null));
  }

  private void become(TaskStatus next) {
    if (!abandoned && next.state().isAfter(status.state())) {
      report(StaleImages.noted(files.redacted(withExit(next)), staleImage));
      if (isOver()) {
        over.complete(null);
      }
    }
  }

  /**
   * Adds the container's exit code and result to a final status. Any other status is returned
   * unchanged.
   */
  private TaskStatus withExit(TaskStatus next) {
    return next.state().isTerminal() ? FinalStatus.withExit(next, exit(), isOfJob()) : next;
  }

  /**
   * Passes the result of a stage to {@code next} on the loop, or fails the task if the stage fails.
   * If the stage completes on the loop, this happens immediately.
   */
  <T> void then(CompletionStage<T> stage, Consumer<? super T> next) {
    stage.whenComplete((value, failure) -> {
      Runnable step =
          () -> {
            if (abandoned) {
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

  /** Abandons the task, stops it within a grace period, and then removes its container. */
  CompletionStage<?> remove(Duration grace) {
    if (container == null || grace.isZero()) {
      return remove();
    }
    abandon();
    return container
        .stop(grace)
        .handleAsync((_, _) -> remove(), loop)
        .thenCompose(removal -> removal);
  }

  /** Abandons the task and removes its container with all of its resources. */
  CompletionStage<?> remove() {
    abandon();
    if (container == null) {
      return CompletableFuture.completedFuture(null);
    }
    return container
        .remove()
        .whenComplete((_, failure) -> {
          if (failure != null) {
            LOG.warn(
                "the removal of task {} failed and may have left something behind, such as"
                    + " its container or files",
                id,
                failure);
          }
        });
  }

  /**
   * Checks whether the task may have a claim on storage that no lease limits. The mounts of an
   * adopted task are unknown until the leader assigns it.
   */
  boolean mayClaimStorage() {
    return assignment == null
        ? !abilities().isFenced()
        : !isFenced() && !assignment.service().task().container().mounts().isEmpty();
  }

  /** Checks whether the task mounts a named local volume. */
  boolean keepsLocalData() {
    return assignment != null
        && assignment.service().task().container().mounts().stream().anyMatch(Mount::isLocalData);
  }

  /** Checks whether the task's container has a named volume, or can write to it. */
  boolean mounts(Volumes.Held volume, boolean forWriting) {
    if (assignment == null
        || !(abilities().keepsVolumeData() || container instanceof TaskStorage)
        || !Objects.equals(assignment.scope(), volume.scope())) {
      return false;
    }
    Boolean writes;
    try {
      writes = new TaskTemplates(agent, assignment).localVolumes().get(volume.name());
    } catch (InvalidSpecException outdated) {
      return true; // The task may have started with any name.
    }
    return writes != null ? writes || !forWriting : volumes != null && volumes.keeps(volume.name());
  }

  /**
   * Suspends the health checks while the agent has paused the task's container, or resumes them.
   */
  void setPaused(boolean paused) {
    readiness.followPause(Objects.requireNonNull(container), paused);
  }

  boolean writesToFolder() {
    return assignment != null
        && assignment.service().task().container().mounts().stream()
            .anyMatch(mount -> mount.type() == Mount.MountType.BIND && !mount.readOnly());
  }

  /**
   * Checks whether the task may currently be writing to a local volume or a bind folder. A running
   * task that the agent found after a restart is assumed to do so, because its mounts are unknown
   * until the leader assigns it.
   */
  boolean mayWriteLocalData() {
    return !isOver()
        && status.state().isAfter(TaskState.READY)
        && (assignment == null || keepsLocalData() || writesToFolder());
  }

  /**
   * Returns a stage that completes once the task has reached a terminal state or has been
   * abandoned.
   */
  CompletionStage<Void> over() {
    return over;
  }

  /** Returns a stage that completes if the runtime reports that it cannot kill the task. */
  CompletionStage<Void> lingered() {
    return lingered;
  }

  /** Stops monitoring and reporting the task, without stopping its container. */
  void abandon() {
    agent.transfers().beforeStop(this);
    abandoned = true;
    if (volumes != null) {
      volumes.check();
    }
    over.complete(null);
    readiness.close();
  }
}
