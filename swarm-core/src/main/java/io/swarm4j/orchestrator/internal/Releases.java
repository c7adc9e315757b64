package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Hold;
import io.swarm4j.model.Hold.Stage;
import io.swarm4j.model.Node;
import io.swarm4j.model.RolloutRecord.Outcome;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.FailureAction;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.model.UpdateStatus.State;
import io.swarm4j.model.internal.AbortedRelease;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.model.internal.ReleaseLabels;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Advances held releases. A held release is a change of a service's spec that may not replace any
 * task yet. It first waits for the required jobs, then for its canary tasks, and finally for its
 * promotion. After the promotion, the {@link Updater} replaces the remaining tasks.
 *
 * <p>Each step is derived from the stored {@link Hold} and written atomically, so a new leader
 * continues where the previous leader stopped.
 */
final class Releases {
  /**
   * How long the update of a service in a stack waits before it starts its pre-update jobs. The
   * docker CLI deploys a stack one service at a time, so a job's new spec may arrive after the
   * service's new spec.
   */
  private static final Duration REST_OF_STACK = Duration.ofSeconds(2);

  /**
   * The minimum time that canaries must be ready before they are promoted or offered for approval.
   * Faulty code often fails immediately after the start.
   */
  private static final Duration MIN_HEALTHY = Duration.ofSeconds(1);

  private final Control control;
  private final Set<ServiceId> held = new LinkedHashSet<>();
  private final Set<ServiceId> dirty = new LinkedHashSet<>();
  private final Map<ServiceId, Timer> alarms = new HashMap<>();

  Releases(Control control, Transaction tx) {
    this.control = control;
    tx.services().forEach(this::note);
  }

  private void note(Service service) {
    if (service.hold() != null || !service.canarySlots().isEmpty()) {
      held.add(service.id());
      dirty.add(service.id());
    }
  }

  /**
   * Advances the updates that are waiting for jobs, canaries or approval, if the given changes
   * affect them. The contract is that of {@link Reconciler#reconcile}.
   */
  void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.after() instanceof Service service) {
        note(service);
      }
      if (held.isEmpty()) {
        continue;
      }
      if (change.latest() instanceof Task task) {
        if (held.contains(task.serviceId())) {
          dirty.add(task.serviceId());
        }
      } else if (change.latest() instanceof Node
          || (change.latest() instanceof Service job && job.spec().mode().isJob())) {
        dirty.addAll(held);
      }
    }
    for (Iterator<ServiceId> i = dirty.iterator(); i.hasNext() && !tx.isFull(); ) {
      ServiceId id = i.next();
      i.remove();
      check(tx, id);
    }
    if (!dirty.isEmpty()) {
      control.again();
    }
  }

  private void check(Transaction tx, ServiceId id) {
    Objects.requireNonNullElse(alarms.remove(id), Timer.NONE).cancel();
    Service service = tx.service(id);
    if (service == null || service.isRemoved()) {
      held.remove(id);
    } else if (service.hold() == null) {
      held.remove(id);
      store(tx, Canaries.resize(tx, service, 0));
    } else {
      // Removes the replacement tasks that an earlier roll-out has left unfinished. Doing this only
      // in the JOBS stage is enough, because every held update begins in that stage.
      if (service.hold().stage() == Stage.JOBS) {
        dropSuccessors(tx, service);
      }
      runJobs(tx, service, service.hold());
    }
  }

  /**
   * Removes the new tasks of an earlier, superseded update that are not serving yet. This affects
   * only new tasks whose old task is still in place. Tasks that were created for a move to another
   * node are kept.
   */
  private static void dropSuccessors(Transaction tx, Service service) {
    for (Task task : tx.tasksOf(service.id())) {
      if (task.isDesiredAlive()
          && !Takeovers.isMove(task)
          && !task.status().isServing()
          && !Takeovers.predecessors(tx, task).isEmpty()) {
        TaskWrites.remove(
            tx, task, "the task belongs to a roll-out that a newer, held release has superseded");
      }
    }
  }

  private void runJobs(Transaction tx, Service service, Hold hold) {
    boolean jobsDone = hold.completedJobs().containsAll(service.spec().effectiveUpdate().before());
    if (hold.stage() == Stage.FAILED && jobsDone) {
      // Leaves the release in the failed stage. Its jobs have all completed, so a canary task must
      // have failed, and a user must decide what to do. Only a failed job is retried automatically,
      // when the job's spec changes.
      return;
    }
    boolean settled =
        jobsDone
            || !ReleaseLabels.isOfStack(service.spec())
            || isDue(service, status(service).startedAt(), REST_OF_STACK);
    ReleaseJobs.Progress jobs = ReleaseJobs.advance(tx, service, hold, settled);
    Service present = service.withHold(jobs.hold());
    if (jobs.failed()) {
      fail(tx, present, jobs.awaited());
    } else if (!jobs.awaited().isEmpty()) {
      enter(
          tx,
          Canaries.resize(tx, present, 0),
          Stage.JOBS,
          State.UPDATING,
          "waits for " + jobs.awaited());
    } else if (hold.stableVersion() == 0) {
      // The service is new and has no tasks to replace, so let its tasks start without running
      // canaries first.
      tx.put(present.withoutHold().withoutUpdateStatus());
    } else {
      runCanaries(
          tx,
          Canaries.resize(tx, present, Canaries.wanted(tx, present, Scheduling.of(control))),
          jobs.hold());
    }
  }

  private void runCanaries(Transaction tx, Service service, Hold hold) {
    UpdatePolicy policy = service.spec().effectiveUpdate();
    int wanted = service.canarySlots().size();
    List<Task> failed = Canaries.failed(tx, service);
    if (policy.failureAction() != FailureAction.CONTINUE
        && failed.size() > policy.maxFailureRatio() * wanted) {
      fail(
          tx,
          service,
          "failure of canary " + tx.nameOf(failed.getFirst()) + ", " + error(failed.getFirst()));
      return;
    }
    List<Task> ready = Canaries.ready(tx, service);
    if (ready.size() == wanted) {
      awaitPromotion(tx, service, hold.in(Stage.READY, tx.now()), ready);
      return;
    }
    Duration deadline = policy.progressDeadline();
    if (deadline != null && isDue(service, hold.in(Stage.CANARIES, tx.now()).since(), deadline)) {
      fail(tx, service, "canaries that were not ready within " + Durations.compact(deadline));
    } else {
      enter(
          tx,
          service,
          Stage.CANARIES,
          State.UPDATING,
          "waits for " + (wanted == 1 ? "its canary" : wanted + " canaries"));
    }
  }

  /**
   * Returns the error of a failed canary for the service's status message. The message is the only
   * trace of the failure, because the canary task is removed.
   */
  private static String error(Task failed) {
    String error = Disclosure.summary(failed.status()).err();
    return error.isEmpty() ? "which has ended" : error;
  }

  private void awaitPromotion(Transaction tx, Service service, Hold hold, List<Task> ready) {
    UpdatePolicy policy = service.spec().effectiveUpdate();
    String canaries =
        ready.isEmpty()
            ? ""
            : "has "
                + (ready.size() == 1 ? "its canary" : ready.size() + " canaries")
                + " ready and ";
    boolean gated = !hold.promoted() && (policy.canaries() > 0 || policy.approval());
    Duration healthy = gated ? policy.promoteAfter() : Duration.ZERO;
    if (healthy == null && !ready.isEmpty() && !isDue(service, hold.since(), MIN_HEALTHY)) {
      enter(tx, service, Stage.READY, State.UPDATING, "waits for its canaries to keep running");
      return;
    }
    if (healthy == null) {
      enter(
          tx,
          service,
          Stage.READY,
          State.PAUSED,
          canaries
              + "waits for \"swarm4j promote "
              + service.name()
              + "\" or \"swarm4j abort "
              + service.name()
              + "\"; in Java, call services().promote or abort");
      return;
    }
    boolean tooShort = !ready.isEmpty() && healthy.compareTo(MIN_HEALTHY) < 0;
    if (isDue(service, hold.since(), tooShort ? MIN_HEALTHY : healthy)
        && ready.stream().allMatch(task -> Canaries.isConfirmed(tx, task))) {
      UpdateStatus status =
          new UpdateStatus(State.UPDATING, status(service).startedAt(), null, "release promoted");
      tx.put(
          RolloutLog.begun(Canaries.adopt(tx, service), tx.now(), false, "")
              .withoutHold()
              .withUpdateStatus(status));
    } else {
      enter(
          tx,
          service,
          Stage.READY,
          State.UPDATING,
          canaries + "is promoted" + (gated ? " after " + Durations.compact(healthy) : ""));
    }
  }

  /**
   * Checks whether {@code wait} has elapsed since the time {@code since}. If not, schedules another
   * check of the service for the end of the wait.
   */
  private boolean isDue(Service service, Instant since, Duration wait) {
    Duration left = ClockSteps.remaining(control, since, wait);
    if (left.compareTo(Duration.ZERO) <= 0) {
      return true;
    }
    ServiceId id = service.id();
    alarms.put(id, control.after(left, _ -> dirty.add(id)));
    return false;
  }

  private static void fail(Transaction tx, Service service, String cause) {
    Service bare = Canaries.resize(tx, service, 0);
    Hold hold = Objects.requireNonNull(bare.hold());
    boolean first = hold.stableVersion() == 0;
    if (!first && bare.spec().effectiveUpdate().failureAction() == FailureAction.ROLLBACK) {
      ServiceWrites.rollbackFailed(tx, bare, AbortedRelease.dueTo(cause));
    } else if (hold.stage() != Stage.FAILED) {
      String message =
          "release held due to "
              + cause
              + "; update the service"
              + (first ? "" : ", or abort the release");
      UpdateStatus status = new UpdateStatus(State.PAUSED, status(bare).startedAt(), null, message);
      Service paused = RolloutLog.ended(bare, tx.now(), Outcome.PAUSED, message);
      tx.put(paused.withHold(hold.in(Stage.FAILED, tx.now())).withUpdateStatus(status));
    }
  }

  private static void enter(
      Transaction tx, Service service, Stage stage, State state, String what) {
    Hold hold = Objects.requireNonNull(service.hold());
    UpdateStatus status =
        new UpdateStatus(state, status(service).startedAt(), null, "release held, " + what);
    Service open =
        RolloutLog.wasPaused(service) ? RolloutLog.begun(service, tx.now(), false, "") : service;
    store(tx, open.withHold(hold.in(stage, tx.now())).withUpdateStatus(status));
  }

  private static UpdateStatus status(Service service) {
    return Objects.requireNonNull(service.updateStatus(), "a held release has a status");
  }

  private static void store(Transaction tx, Service service) {
    if (!service.equals(tx.service(service.id()))) {
      tx.put(service);
    }
  }
}
