package io.swarm4j.internal.explain;

import io.swarm4j.Convergence;
import io.swarm4j.Convergence.Problem;
import io.swarm4j.PortProblem;
import io.swarm4j.ServiceAccount;
import io.swarm4j.ServiceAccount.Standing;
import io.swarm4j.ServiceHealth;
import io.swarm4j.internal.admission.ConcurrentVolumeWriters;
import io.swarm4j.internal.admission.CronCalendar;
import io.swarm4j.model.Hold;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.RolloutRecord;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskHealth;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.model.internal.ImageSupport;
import io.swarm4j.model.internal.ReleaseLabels;
import io.swarm4j.model.internal.ScheduleDelay;
import io.swarm4j.model.internal.StaleImages;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.orchestrator.internal.FailedStarts;
import io.swarm4j.orchestrator.internal.JobScheduler;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.volume.internal.ServerClaims;
import io.swarm4j.volume.internal.VolumeFindings;
import io.swarm4j.volume.internal.WriterWarnings;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether services have converged, have failed or are still changing, and explains why.
 *
 * <p>The result is computed only from an immutable view of the state and the given time, so the
 * record can be used on any thread. Each evaluation visits the tasks of the service, and the more
 * expensive explanations are built only when they are needed.
 *
 * @param view the committed state
 * @param ports the published ports that could not be opened
 * @param placement explains why tasks cannot be scheduled
 * @param now the current time
 * @param steady how long a task must have been running before it counts towards the convergence of
 *     its service
 */
public record Convergences(
    View view, List<PortProblem> ports, PlacementModels placement, Instant now, Duration steady) {

  public Convergences {
    view = Confinement.withNodes(view);
  }

  /**
   * The status of a service with its explanation.
   *
   * @param outcome the result for a caller that waits for the service, or null while the service is
   *     still changing
   */
  private record Verdict(
      Standing standing, String why, Instant since, @Nullable Convergence outcome) {}

  /**
   * Returns the result for a caller that waits for the service to converge, for example that the
   * service has converged or was removed. Returns null if the service is still changing, so that
   * the caller must keep waiting.
   */
  public @Nullable Convergence judge(ServiceId id) {
    Service service = view.service(id);
    if (service == null || service.isRemoved()) {
      return new Convergence.Removed();
    }
    Verdict blocked = blocked(service);
    if (blocked != null) {
      return blocked.outcome();
    }
    if (service.spec().mode().isJob()) {
      return judgeJob(service).outcome();
    }
    return isInProgress(service)
        ? null
        : judge(service, TaskTally.of(view, service, steady, placement.eligibility())).outcome();
  }

  /**
   * Returns whether the service is being updated or has tasks that are not running yet. Such a
   * service cannot converge just because time passes, but only after the state has changed. This
   * check runs on every change, so it avoids counting the running tasks.
   */
  private boolean isInProgress(Service service) {
    UpdateStatus update = service.updateStatus();
    if (update == null || update.state() == UpdateStatus.State.COMPLETED) {
      return TaskTally.isChanging(view, service);
    }
    return update.state() == UpdateStatus.State.UPDATING
        || update.state() == UpdateStatus.State.ROLLBACK_STARTED;
  }

  /**
   * Returns the time at which the service's convergence should be checked again. A service
   * converges only after its tasks have kept running for a minimum time, and the result is the end
   * of that time. Returns {@link Instant#MAX} if waiting alone cannot change the result of the
   * check.
   */
  public Instant next(ServiceId id) {
    Service service = view.service(id);
    if (service == null
        || service.isRemoved()
        || service.spec().mode().isJob()
        || isInProgress(service)) {
      return Instant.MAX;
    }
    if (service.hold() != null) {
      Instant due = steadyAt(service, service.hold());
      return due.isAfter(now) ? due : Instant.MAX;
    }
    TaskTally tally = TaskTally.of(view, service, steady, placement.eligibility());
    return tally.isReached(service) && tally.steadyAt().isAfter(now)
        ? tally.steadyAt()
        : Instant.MAX;
  }

  /**
   * Returns a status that explains why a service cannot converge, if one of its dependencies has
   * failed or its tasks are waiting for a paused node. Returns null otherwise, and also if the
   * service's update is paused.
   */
  private @Nullable Verdict blocked(Service service) {
    if (ServiceWrites.isPaused(service)) {
      // Does not report a service with a paused update as blocked, because the pause is reported
      // separately with its own cause.
      return null;
    }
    Blockers blockers = new Blockers(placement.eligibility());
    String failed = blockers.failedDependency(view, service);
    if (!failed.isEmpty()) {
      return stopped(service, failed, service.meta().updatedAt());
    }
    String paused = blockers.pause(view, service);
    if (paused.isEmpty()) {
      return null;
    }
    List<Problem> problems = new ArrayList<>(problems(service));
    problems.add(new Problem(null, service.name(), TaskState.PENDING, null, paused));
    TaskTally tally = TaskTally.of(view, service, steady, placement.eligibility());
    return new Verdict(
        Standing.STOPPED,
        paused,
        service.meta().updatedAt(),
        new Convergence.TimedOut(Duration.ZERO, tally.running(), tally.wanted(), problems));
  }

  private Verdict judge(Service service, TaskTally tally) {
    UpdateStatus update = service.updateStatus();
    if (update != null && service.hold() != null) {
      Hold hold = service.hold();
      return update.state() != UpdateStatus.State.PAUSED || steadyAt(service, hold).isAfter(now)
          ? underWay(update.message(), hold.since())
          : stopped(service, update.message(), hold.since());
    }
    if (update != null) {
      switch (update.state()) {
        case UPDATING, ROLLBACK_STARTED -> {
          int wait = update.message().indexOf(", waits: ");
          String awaited = wait < 0 ? "" : ", but" + update.message().substring(wait + 1);
          return underWay("its roll-out is in progress" + awaited, update.startedAt());
        }
        case PAUSED, ROLLBACK_PAUSED -> {
          return stopped(service, paused(service, update), update.startedAt());
        }
        case ROLLBACK_COMPLETED -> {
          // An automatic rollback follows the record of the roll-out that has failed. A state from
          // the history lacks these records if the service has dropped them since.
          List<RolloutRecord> records = service.rollouts();
          if (records.size() > 1
              && records.get(0).kind() == RolloutRecord.Kind.AUTOMATIC_ROLLBACK) {
            String cause = records.get(1).cause();
            return new Verdict(
                Standing.ROLLED_BACK,
                cause,
                records.get(0).startedAt(),
                new Convergence.RolledBack(service, cause));
          }
        }
        case COMPLETED -> {}
      }
    }
    if (tally.isGivenUp()) {
      return stopped(service, givenUp(view, service), service.meta().updatedAt());
    } else if (!tally.isReached(service)) {
      return underWay("the swarm is working on it", service.meta().updatedAt());
    } else if (tally.steadyAt().isAfter(now)) {
      return underWay("its tasks have just started", tally.steadyAt().minus(steady));
    } else if (!ServiceProblems.stopping(view, service).isEmpty()) {
      return underWay("its former tasks are still stopping", service.meta().updatedAt());
    } else if (!ports.isEmpty()) {
      return underWay("the swarm keeps trying to open its ports", service.meta().updatedAt());
    }
    return new Verdict(
        Standing.REACHED,
        "nothing is left to do",
        tally.running() == 0 ? service.meta().updatedAt() : tally.steadyAt().minus(steady),
        new Convergence.Converged(service, tally.running()));
  }

  /**
   * Returns the time from which the service's canary tasks count as running steadily. This is
   * {@code steady} after the held update entered its current stage. Returns {@link Instant#MIN} if
   * the service has no canaries.
   */
  private Instant steadyAt(Service service, Hold hold) {
    return service.canarySlots().isEmpty() ? Instant.MIN : hold.since().plus(steady);
  }

  private static String paused(Service service, UpdateStatus update) {
    return update.message()
        + " at "
        + FailedStarts.pausedAt(service, update).truncatedTo(ChronoUnit.SECONDS)
        + "; resume it with services().update(\""
        + service.name()
        + "\", spec -> spec) or docker service update";
  }

  private static Verdict underWay(String what, Instant since) {
    return new Verdict(Standing.UNDER_WAY, what, since, null);
  }

  private Verdict stopped(Service service, String why, Instant since) {
    return new Verdict(
        Standing.STOPPED, why, since, new Convergence.Paused(service, why, problems(service)));
  }

  static String givenUp(View view, Service service) {
    RestartPolicy policy = service.spec().task().effectiveRestart();
    String cause =
        policy.condition() == RestartCondition.NONE
            ? "its restart policy does not replace tasks that failed"
            : "all restart attempts are used up (" + policy.maxAttempts() + ")";
    String image = ImageSupport.normalized(service.spec().task().container().image());
    boolean unknown = ImageSupport.best(view.nodes(), _ -> true, image) == ImageSupport.LACKS;
    return unknown ? "no node has its image" : cause + "; a forced update starts it again";
  }

  /**
   * Returns the verdict for a job. A job has converged if its last run has completed, or if no run
   * has been due yet.
   */
  private Verdict judgeJob(Service service) {
    JobStatus job = service.job();
    JobRun last = job == null ? null : job.latest();
    if (job == null || job.specVersion() != service.specVersion()) {
      return underWay("its first run is about to start", service.meta().updatedAt());
    } else if (last == null) {
      return new Verdict(
          Standing.REACHED,
          "no run is due" + nextRun(service),
          service.meta().updatedAt(),
          new Convergence.Converged(service, 0));
    }
    String run = "run " + last.iteration();
    if (isMakingUp(service, job, last)) {
      return new Verdict(
          Standing.REACHED,
          run + " makes up the due time " + last.due(),
          last.startedAt(),
          new Convergence.Converged(service, 0));
    }
    return switch (last.state()) {
      case RUNNING -> underWay(run + " is in progress", last.startedAt());
      case COMPLETED ->
          new Verdict(
              Standing.REACHED,
              run + " has completed" + nextRun(service),
              last.startedAt(),
              new Convergence.Converged(service, completed(service)));
      case FAILED, TIMED_OUT, CANCELLED, SKIPPED ->
          new Verdict(
              Standing.STOPPED,
              run + " failed, " + last.message(),
              last.startedAt(),
              new Convergence.JobFailed(service, last, problems(service)));
    };
  }

  /** Checks whether a declared worker is working through a backlog, which may take any time. */
  private static boolean isMakingUp(Service service, JobStatus job, JobRun last) {
    Instant due = last.due();
    return due != null
        && last.isActive()
        && WorkerLabels.isWorker(service.spec())
        && (!job.waiting().isEmpty() || due.plus(JobScheduler.ON_TIME).isBefore(last.startedAt()));
  }

  private String nextRun(Service service) {
    if (WorkerLabels.isPaused(service.spec())) {
      return "; the worker is paused";
    }
    JobSchedule schedule = service.spec().effectiveJob().schedule();
    return schedule == null ? "" : "; " + CronCalendar.describe(schedule, service.job(), now);
  }

  private int completed(Service service) {
    JobStatus job = service.job();
    return job == null
        ? 0
        : (int)
            view.tasksOf(service.id()).stream()
                .filter(task -> task.iteration() == job.iteration())
                .filter(task -> task.state() == TaskState.COMPLETE)
                .count();
  }

  private List<Problem> problems(Service service) {
    List<Problem> problems =
        new ArrayList<>(ServiceProblems.of(view, service, ports, placement, now, steady));
    Service job = awaitedJob(service);
    if (job != null) {
      problems.addAll(ServiceProblems.of(view, job, List.of(), placement, now, Duration.ZERO));
    }
    return problems;
  }

  /**
   * Returns the job for which the service's update is waiting, or null if there is none. The update
   * policy can name jobs that must complete before the update proceeds. The result is the first of
   * these jobs that is unfinished or has failed.
   */
  private @Nullable Service awaitedJob(Service service) {
    Hold hold = service.hold();
    return hold == null
        ? null
        : service.spec().effectiveUpdate().before().stream()
            .filter(job -> !hold.completedJobs().contains(job))
            .limit(1)
            .flatMap(job -> ReleaseLabels.jobNames(service.spec(), job).stream())
            .map(view.in(service.scope())::serviceNamed)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
  }

  /**
   * Returns the outcome for a wait that timed out, including the problems that keep the service
   * from converging.
   */
  public Convergence timedOut(ServiceId id, Duration waited) {
    Service service = view.service(id);
    if (service == null || service.isRemoved()) {
      return new Convergence.Removed();
    }
    ServiceAccount account = account(service);
    boolean job = service.spec().mode().isJob();
    return new Convergence.TimedOut(
        waited,
        job ? account.completed() : account.running(),
        account.wanted(),
        account.problems().isEmpty() ? List.of(undecided(account)) : account.problems());
  }

  /**
   * Returns the result of a wait for a service that timed out while the swarm had no leader. The
   * result names the missing leader as the problem and ignores the task statuses, which may be
   * outdated.
   */
  public Convergence leaderless(ServiceId id, Duration waited, List<UnavailableException> causes) {
    Service service = view.service(id);
    if (service == null || service.isRemoved()) {
      return new Convergence.Removed();
    }
    String text =
        causes.stream()
            .map(cause -> "; " + cause.getMessage())
            .collect(Collectors.joining("", "no manager leads the swarm", ""));
    Problem problem = new Problem(null, service.name(), TaskState.RUNNING, null, text);
    return new Convergence.TimedOut(
        waited, 0, TaskTally.wanted(view, service, placement.eligibility()), List.of(problem));
  }

  /**
   * Returns a problem that describes the service as a whole, so that a timeout has a reason even if
   * no single task is the cause.
   */
  private static Problem undecided(ServiceAccount account) {
    return new Problem(null, account.service().name(), TaskState.RUNNING, null, account.doing());
  }

  /** Returns the {@link #account} of a service, which also says to which nodes its data ties it. */
  public ServiceAccount explanation(Service service) {
    ServiceAccount account = account(service);
    String ties = VolumeFindings.ties(view, service);
    return ties.isEmpty()
        ? account
        : new ServiceAccount(
            service,
            account.standing(),
            account.wanted(),
            account.running(),
            account.completed(),
            account.doing() + "; it is " + ties,
            account.since(),
            account.problems());
  }

  /** Returns a service's status, with its task counts and problems. */
  public ServiceAccount account(Service service) {

    boolean job = service.spec().mode().isJob();
    TaskTally tally = TaskTally.of(view, service, steady, placement.eligibility());
    Verdict verdict = blocked(service);
    if (verdict == null) {
      verdict = job ? judgeJob(service) : judge(service, tally);
    }
    List<Problem> problems = problemsAndRemarks(service, verdict.standing() == Standing.REACHED);

    return new ServiceAccount(
        service,
        verdict.standing(),
        tally.wanted(),
        tally.running(),
        job ? completed(service) : tally.completed(),
        verdict.why(),
        verdict.since(),
        problems);
  }

  /**
   * Returns the problems of a service, followed by the warnings about the writers of its storage.
   * Those about two writers are omitted if the service has not converged and has no other problem,
   * because they would then look like the cause.
   */
  private List<Problem> problemsAndRemarks(Service service, boolean converged) {
    List<Problem> all = new ArrayList<>(converged ? remarks(service) : problems(service));
    if (converged || !all.isEmpty()) {
      Stream.of(
              ConcurrentVolumeWriters.warning(service.spec()),
              ServerClaims.sharingReplicas(view, service, true))
          .filter(warning -> !warning.isEmpty())
          .forEach(warning ->
              all.add(new Problem(null, service.name(), TaskState.RUNNING, null, warning)));
    }
    for (String warning : WriterWarnings.of(view.in(service.scope()), service.spec())) {
      all.add(new Problem(null, service.name(), TaskState.RUNNING, null, warning));
    }
    return all;
  }

  /**
   * Returns the issues that are still worth reporting for a converged service, such as tasks that
   * are stuck stopping.
   */
  private List<Problem> remarks(Service service) {
    List<Problem> all = new ArrayList<>(ServiceProblems.stopping(view, service));
    view.tasksOf(service.id()).stream()
        .filter(task -> task.isDesiredAlive() && !StaleImages.noteOf(task).isEmpty())
        .sorted(Comparator.comparing(Task::slot))
        .forEach(task ->
            all.add(
                new Problem(
                    task.id(), view.nameOf(task), task.state(), null, StaleImages.noteOf(task))));
    return all;
  }

  /**
   * Returns the numbers of a service's tasks that are desired, running, ready, starting, unhealthy
   * and outdated.
   */
  public ServiceHealth health(Service service) {
    int running = 0;
    int ready = 0;
    int outdated = 0;
    int starting = 0;
    int unhealthy = 0;
    for (Task task : view.tasksOf(service.id())) {
      TaskHealth health = task.status().health();
      if (task.isDesiredAlive() && !task.state().isTerminal() && !service.isCanary(task)) {
        running += task.state() == TaskState.RUNNING ? 1 : 0;
        if (TaskTally.serves(view, task)
            && !TaskTally.isInCrashLoop(view, service, task.slot(), now)) {
          ready++;
          outdated += TaskTally.runs(view, service, task) ? 0 : 1;
        }
        starting += task.state().isBefore(TaskState.RUNNING) ? 1 : 0;
        unhealthy += health != null && health.state() == TaskHealth.State.UNHEALTHY ? 1 : 0;
      }
    }
    ScheduleDelay delay = ScheduleDelay.of(service, view.tasksOf(service.id()), now);
    return new ServiceHealth(
        TaskTally.wanted(view, service, placement.eligibility()),
        running,
        ready,
        starting,
        unhealthy,
        ports,
        outdated,
        delay.lag(),
        delay.problems(service));
  }
}
