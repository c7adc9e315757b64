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
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.orchestrator.OutdatedTasks;
import io.swarm4j.orchestrator.ServiceWrites;
import io.swarm4j.orchestrator.Takeovers;
import io.swarm4j.store.State;
import io.swarm4j.store.VersionedNames;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a service has become what its spec says.
 *
 * <p>While its roll-out is paused, its user is to decide: old tasks stay, and a slot that the
 * roll-out had begun with keeps its old task beside a new one that does not run.
 *
 * @param now the current time
 * @param problem hears, in words, what is still on its way
 */
record SettledService(State state, Service service, Instant now, Consumer<String> problem) {
  /** Time that a run of a scheduled job has, which may always have one in progress. */
  private static final Duration TIME_OF_RUN = Duration.ofMinutes(10);

  void poll() {
    if (service.isRemoved()) {
      report("is still being removed");
      return;
    }
    for (Task task : tasks()) {
      if (!task.isDesiredAlive() && !task.state().isTerminal()) {
        report("wants task " + task.id() + " to end, which is " + task.status());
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
      report("has not begun");
      return;
    }
    if (!status.waiting().isEmpty()) {
      report("has yet to make up for " + status.waiting());
    }
    for (JobRun run : status.active()) {
      boolean waits =
          tasks().stream()
              .filter(task -> task.iteration() == run.iteration() && task.isDesiredAlive())
              .anyMatch(this::waitsForGood);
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
      report("is " + status);
    }
  }

  /** Whether a roll-out rightly says that there is no place for those that come next. */
  private boolean waitsForRoom(@Nullable UpdateStatus status) {
    return status != null
        && status.message().contains("waits: ")
        && (tasks().stream().filter(this::isOld).noneMatch(vacancies()::existAfter)
            || tasks().stream().filter(Task::isDesiredAlive).anyMatch(this::waitsForGood));
  }

  /** Whether a task waits for a service that does not come, and so holds up a roll-out. */
  private boolean waitsForAService() {
    return tasks().stream()
        .filter(Task::isDesiredAlive)
        .anyMatch(
            task ->
                task.status().reason() instanceof Reason.Waiting
                    ? waitsForGood(task)
                    : sparesItsPredecessor(task));
  }

  /** Whether a task is prepared, and lets the one before it run on for lack of another service. */
  private boolean sparesItsPredecessor(Task task) {
    return task.state() == TaskState.READY
        && !Takeovers.predecessors(state, task).isEmpty()
        && state.specOf(task).task().dependsOn().stream()
            .anyMatch(
                other ->
                    !isThere(
                        state.in(service.scope()).serviceNamed(other.service()),
                        other.condition()));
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
        if (!paused && !waitsForGood(task) && !isCrashing(task)) {
          report("has task " + task.id() + ", which is " + task.status());
        }
      } else if (isUpToDate(task)) {
        if (service.hold() == null || service.isCanary(task)) { // the others wait for its end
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

  /** Whether it takes its turn after others of its release that ended by themselves. */
  private boolean isCrashing(Task task) {
    Reason reason = task.status().reason();
    boolean waits =
        endedByItself(task) // before its turn, as with an image that is not there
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

  /** A task has the latest versions of its time, and those that it asks for while it runs. */
  private void checkPayloads(Task task) {
    ContainerStatus container = task.status().container();
    for (PayloadReference reference : state.specOf(task).task().container().payloads()) {
      VersionedPayload latest = VersionedNames.payload(state.in(service.scope()), reference);
      if (latest != null
          && (reference.onChange() != ChangePolicy.NONE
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
      return; // its first tasks wait for a job
    }
    if (service.spec().mode() instanceof ServiceMode.Replicated replicated) {
      if (filled.size() != replicated.replicas()) {
        report("has tasks in " + filled.size() + " slots of " + replicated.replicas());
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
      report("has tasks on " + filled + ", and shall be on " + wanted);
    }
  }

  /** Whether a slot has a task that shall live, or one after which the policy wants no other. */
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
        && isUpToDate(last); // what ended under another release tells nothing of this one
  }

  private static boolean endedByItself(Task task) {
    return task.state() == TaskState.COMPLETE || TaskEnds.isOwnFailure(task);
  }

  /** Whether a task waits for what does not come by itself, and rightly says so. */
  private boolean waitsForGood(Task task) {
    Reason reason = task.status().reason();
    if (reason instanceof Reason.NoSuitableNode) {
      return !vacancies().existFor(task);
    }
    if (reason instanceof Reason.Waiting waiting) {
      return !isThere(
          state.in(service.scope()).serviceNamed(waiting.service()), waiting.condition());
    }
    return reason instanceof Reason.Allocation
        || reason instanceof Reason.Quota
        || sparesItsPredecessor(task);
  }

  private boolean isThere(@Nullable Service other, DependencyCondition condition) {
    TaskState wanted =
        condition == DependencyCondition.COMPLETED ? TaskState.COMPLETE : TaskState.RUNNING;
    return other != null
        && state.tasksOf(other.id()).stream().anyMatch(task -> task.state() == wanted);
  }
}
