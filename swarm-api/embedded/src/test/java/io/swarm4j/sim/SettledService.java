package io.swarm4j.sim;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.Dependency.DependencyCondition;
import io.swarm4j.model.Hold;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Node;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.Reason;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.model.internal.ChangePolicies;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.orchestrator.internal.OutdatedTasks;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.orchestrator.internal.Takeovers;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.VersionedNames;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a service has settled, that is, whether its tasks match its spec as far as the
 * nodes allow.
 *
 * <p>A paused roll-out counts as settled, because the user must decide how to continue. Its old
 * tasks may remain, and a slot whose replacement had begun may keep its old task next to a new one
 * that is not running.
 *
 * @param now the current time
 * @param problem receives a description of each reason why the service has not settled
 */
record SettledService(State state, Service service, Instant now, Consumer<String> problem) {
  /**
   * How long a run of a scheduled job may be active before the job is reported as not settled. An
   * active run alone is no problem, because a scheduled job can have one at any time.
   */
  private static final Duration TIME_OF_RUN = Duration.ofMinutes(10);

  void check() {
    if (service.isRemoved()) {
      report("is still being removed");
      return;
    }
    for (Task task : tasks()) {
      if (!task.isDesiredAlive() && !task.state().isTerminal()) {
        report("has task " + task.id() + ", which should have stopped but is " + task.status());
      }
    }
    if (service.spec().mode().isJob()) {
      checkJob();
    } else {
      checkRollout();
      state.slotsOf(service.id()).forEach(this::checkSlot);
      checkNumber();
    }
  }

  private List<Task> tasks() {
    return state.tasksOf(service.id());
  }

  private Vacancies vacancies() {
    return new Vacancies(state, service.stable());
  }

  private void report(String what) {
    problem.accept("service " + service.name() + " " + what);
  }

  private void checkJob() {
    JobStatus status = service.job();
    if (status == null) {
      report("has no job status yet");
      return;
    }
    if (!status.waiting().isEmpty() && !WorkerLabels.isPaused(service.spec())) {
      report("has not yet started the missed runs " + status.waiting());
    }
    for (JobRun run : status.active()) {
      boolean waits =
          tasks().stream()
              .filter(task -> task.iteration() == run.iteration() && task.isDesiredAlive())
              .anyMatch(this::isBlockedIndefinitely);
      boolean scheduled = service.spec().effectiveJob().schedule() != null;
      boolean young = run.startedAt().plus(TIME_OF_RUN).isAfter(now);
      if (!waits && !(scheduled && young)) {
        report("has not finished " + run);
      }
    }
  }

  private void checkRollout() {
    UpdateStatus status = service.updateStatus();
    if (status != null
        && (status.state() == UpdateStatus.State.UPDATING
            || status.state() == UpdateStatus.State.ROLLBACK_STARTED)
        && !waitsForRoom(status)
        && !waitsForAService()) {
      report("has not finished its roll-out: " + status);
    }
  }

  /**
   * Returns whether the service's update status says that the update is waiting, and there is a
   * valid reason to wait. One valid reason is that none of the outdated tasks has a node that can
   * take its replacement. The other is that a task which should be running is blocked until a user
   * intervenes.
   */
  private boolean waitsForRoom(@Nullable UpdateStatus status) {
    return status != null
        && status.message().contains("waits: ")
        && (tasks().stream().filter(this::isOld).noneMatch(vacancies()::existAfter)
            || tasks().stream().filter(Task::isDesiredAlive).anyMatch(this::isBlockedIndefinitely));
  }

  /**
   * Returns whether the roll-out is blocked because one of its tasks is waiting for another service
   * that it depends on.
   */
  private boolean waitsForAService() {
    return tasks().stream()
        .filter(Task::isDesiredAlive)
        .anyMatch(task ->
            task.status().reason() instanceof Reason.Waiting
                ? isBlockedIndefinitely(task)
                : sparesItsPredecessor(task));
  }

  /**
   * Returns whether the task is a replacement that is waiting for a service that it depends on.
   * Such a task is prepared but has not started, and the old task in its slot keeps running.
   */
  private boolean sparesItsPredecessor(Task task) {
    return task.state() == TaskState.READY
        && !Takeovers.predecessors(state, task).isEmpty()
        && state.specOf(task).task().dependsOn().stream()
            .anyMatch(other ->
                !satisfiesDependency(
                    state.in(service.scope()).serviceNamed(other.service()), other.condition()));
  }

  private boolean isOld(Task task) {
    return task.isDesiredAlive() && isRunning(task) && !isUpToDate(task);
  }

  private boolean isPaused() {
    return ServiceWrites.isPaused(service);
  }

  private void checkSlot(SlotKey slot) {
    List<Task> alive =
        state.tasksIn(service.id(), slot).stream().filter(Task::isDesiredAlive).toList();
    boolean replaced = alive.stream().anyMatch(task -> isUpToDate(task) && isRunning(task));
    if (alive.size() > 1 && (!(isPaused() || waitsForAService()) || replaced)) {
      report("has " + alive.size() + " tasks in slot " + slot);
    }
    for (Task task : alive) {
      if (!isRunning(task)) {
        boolean paused = isPaused() && !Takeovers.predecessors(alive, task).isEmpty();
        if (!paused && !isBlockedIndefinitely(task) && !isCrashing(task)) {
          report("has task " + task.id() + ", which is " + task.status());
        }
      } else if (isUpToDate(task)) {
        // Checks that the task has the right versions of its secrets and configs. While an update
        // waits for jobs, canaries or approval, only its canary tasks get the new versions, so all
        // other tasks are skipped.
        if (service.hold() == null || service.isCanary(task)) {
          checkPayloads(task);
        }
      } else if (!isPaused()
          && vacancies().existAfter(task)
          && !waitsForRoom(service.updateStatus())
          && !waitsForAService()) {
        report("has task " + task.id() + " with an old spec");
      }
    }
  }

  /**
   * Returns whether a task is part of a crash loop. This is the case if the task is waiting to
   * start, and a task with the same spec version has already exited on its own in the same slot.
   */
  private boolean isCrashing(Task task) {
    Reason reason = task.status().reason();
    boolean waits =
        // A task also counts as waiting to restart if it has failed while its desired state is
        // still READY. It then failed before it was told to start, for example because its image is
        // missing.
        endedByItself(task)
            ? task.desiredState() == TaskState.READY
            : reason instanceof Reason.CrashLoop || reason instanceof Reason.RestartDelay;
    return waits
        && state.tasksIn(service.id(), task.slot()).stream()
            .anyMatch(other -> other.specVersion() == task.specVersion() && endedByItself(other));
  }

  private boolean isUpToDate(Task task) {
    return !OutdatedTasks.isOutdated(state, service, task);
  }

  private static boolean isRunning(Task task) {
    return task.state() == TaskState.RUNNING;
  }

  /**
   * Checks that a task has the latest version of each of its secrets and configs. An older version
   * is accepted only if the task was created before the latest version, and the service uses {@link
   * ChangePolicy#NONE} for that secret or config.
   */
  private void checkPayloads(Task task) {
    ContainerStatus container = task.status().container();
    for (PayloadReference reference : state.specOf(task).task().container().payloads()) {
      VersionedPayload latest = VersionedNames.payload(state.in(service.scope()), reference);
      if (latest != null
          && (ChangePolicies.effective(reference, service.spec().task().container())
                  != ChangePolicy.NONE
              || task.generation() > latest.meta().version())
          && (container == null || !container.payloads().contains(latest.which()))) {
        report("has task " + task.id() + " without " + latest.which());
      }
    }
  }

  private void checkNumber() {
    Set<SlotKey> filled = new HashSet<>();
    for (SlotKey slot : state.slotsOf(service.id())) {
      if (isFilled(slot)) {
        filled.add(slot);
      }
    }
    Hold hold = service.hold();
    for (int slot : service.canarySlots()) {
      if (!filled.remove(new SlotKey.Numbered(slot)) || hold == null) {
        report("has canary slot " + slot + " without a canary or without a held release");
      }
    }
    if (hold != null && hold.stableVersion() == 0 && filled.isEmpty()) {
      // Skips the check of the task count. A new service has no tasks until the jobs that must run
      // before its first deployment have completed.
      return;
    }
    if (service.spec().mode() instanceof ServiceMode.Replicated replicated) {
      if (filled.size() != replicated.replicas()) {
        report("has tasks in " + filled.size() + " slots instead of " + replicated.replicas());
      }
      return;
    }
    Set<SlotKey> wanted = new HashSet<>();
    for (Node node : state.nodes()) {
      if (!node.mustBeEmpty() && vacancies().takes(node)) {
        wanted.add(new SlotKey.OnNode(node.id()));
      }
    }
    if (!filled.equals(wanted)) {
      report("has tasks on " + filled + ", but should have tasks on " + wanted);
    }
  }

  /**
   * Returns whether a slot needs no new task. This is the case if the slot has a task that should
   * be running. It is also the case if the last task exited on its own under the current spec, and
   * the restart policy does not always restart tasks.
   */
  private boolean isFilled(SlotKey slot) {
    List<Task> tasks = state.tasksIn(service.id(), slot);
    if (tasks.stream().anyMatch(Task::isDesiredAlive)) {
      return true;
    }
    RestartPolicy policy = service.spec().task().effectiveRestart();
    boolean mayGiveUp = policy.maxAttempts() > 0 || policy.condition() != RestartCondition.ANY;
    if (!mayGiveUp || tasks.isEmpty()) {
      return false;
    }
    Task last = Takeovers.last(tasks);
    return last.desiredState() == TaskState.SHUTDOWN
        && endedByItself(last)
        // The slot may stay empty only if its last task ran the current spec. A task with an
        // outdated spec must be replaced, because the current spec may still work.
        && isUpToDate(last);
  }

  private static boolean endedByItself(Task task) {
    return task.state() == TaskState.COMPLETE || TaskEnds.isOwnFailure(task);
  }

  /**
   * Returns whether a task has a valid reason to stay pending until a user intervenes. Valid
   * reasons are the lack of a suitable node, of a service that the task depends on, of a free
   * address, or of quota.
   */
  private boolean isBlockedIndefinitely(Task task) {
    Reason reason = task.status().reason();
    if (reason instanceof Reason.NoSuitableNode) {
      return !vacancies().existFor(task);
    }
    if (reason instanceof Reason.Waiting waiting) {
      return !satisfiesDependency(
          state.in(service.scope()).serviceNamed(waiting.service()), waiting.condition());
    }
    return reason instanceof Reason.Allocation
        || reason instanceof Reason.Quota
        || sparesItsPredecessor(task);
  }

  private boolean satisfiesDependency(@Nullable Service other, DependencyCondition condition) {
    TaskState wanted =
        condition == DependencyCondition.COMPLETED ? TaskState.COMPLETE : TaskState.RUNNING;
    return other != null
        && state.tasksOf(other.id()).stream().anyMatch(task -> task.state() == wanted);
  }
}
