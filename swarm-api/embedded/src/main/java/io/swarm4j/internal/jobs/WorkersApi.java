package io.swarm4j.internal.jobs;

import io.swarm4j.WorkerOperations;
import io.swarm4j.WorkerStatus;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.queue.CallArguments;
import io.swarm4j.internal.queue.JobRuns;
import io.swarm4j.internal.queue.RunResults;
import io.swarm4j.internal.workers.WorkerPauses;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Fault;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.Node;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.OutcomeUnknownException;
import io.swarm4j.model.Service;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.orchestrator.internal.LostTasks;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.ReadSet;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Implements {@link WorkerOperations} on the default scope. */
public record WorkersApi(Host host) implements WorkerOperations {
  /** How long a member may take to report the end of a task after the task's grace period. */
  private static final Duration REPORT_LIMIT = Duration.ofSeconds(10);

  @Override
  public List<WorkerStatus> list() {
    View view = host.view();
    return workers(view).map(worker -> WorkerReport.of(view, worker, host.now())).toList();
  }

  @Override
  public WorkerStatus get(String worker) {
    View view = host.view();
    return WorkerReport.of(view, find(view, worker), host.now());
  }

  @Override
  public void pause(String worker) {
    change(worker, tx -> WorkerPauses.pause(tx, worker));
  }

  @Override
  public void resume(String worker) {
    change(worker, tx -> WorkerPauses.resume(tx, worker, false));
  }

  @Override
  public void resumeAndMakeUp(String worker) {
    change(worker, tx -> WorkerPauses.resume(tx, worker, true));
  }

  private void change(String worker, Consumer<Transaction> write) {
    try {
      store(worker, write);
    } catch (UnavailableException failure) {
      String text =
          "no majority of the members has confirmed the change of worker "
              + worker
              + " ("
              + failure.getMessage()
              + "); start the missing members, and repeat the request";
      throw failure instanceof OutcomeUnknownException
          ? new OutcomeUnknownException(text)
          : new UnavailableException(text, failure);
    }
  }

  private void store(String worker, Consumer<Transaction> write) {
    host.join(
        host.submit(tx -> {
          // The read is not validated, because the runs of a busy job change its service
          // constantly.
          Service found = ReadSet.unrecorded(tx, () -> find(tx, worker));
          write.accept(tx);
          return found;
        }));
  }

  @Override
  public JobRun start(String worker, Map<String, String> parameters) {
    Map<String, String> given = Map.copyOf(parameters);
    String trace = host.callContext().trace(worker);
    return host.join(
        host.submit(tx -> {
          Service job = findJob(tx, worker);
          CallArguments.check(tx, job, given);
          return JobRuns.startEvenIfPaused(
              tx, job, null, CallArguments.traced(tx, job, given, trace));
        }));
  }

  @Override
  public JobRun cancel(String worker, int run) {
    return new JobsApi(host).cancel(findJob(host.view(), worker).id().toString(), run);
  }

  @Override
  public JobRun retry(String worker, int run) {
    String trace = host.callContext().trace(worker);
    awaitStoppingAttempts(worker, run);
    return host.join(host.submit(tx -> retry(tx, findJob(tx, worker), run, trace)));
  }

  /**
   * Waits for the code of an ended run to stop, because only then is it known whether the code has
   * done its work. This lets a caller retry a schedule's run directly after cancelling it. A job
   * with concurrent runs refuses such a retry instead.
   */
  private void awaitStoppingAttempts(String worker, int number) {
    View view = host.view();
    Service job = findJob(view, worker);
    List<JobRun> attempts = attemptsOf(job, JobRuns.run(job, number));
    Predicate<View> stopped = now -> attempts.stream().noneMatch(run -> isStopping(now, job, run));
    if (job.spec().effectiveJob().concurrentRuns() <= 1
        && attempts.stream().noneMatch(JobRun::isActive)
        && !stopped.test(view)) {
      // The transaction of the retry checks the condition again, and explains a timeout.
      var _ =
          host.watches()
              .await(
                  stopped, job.spec().task().container().effectiveStopGrace().plus(REPORT_LIMIT));
    }
  }

  /** Returns the run and all runs that have its key. */
  private static List<JobRun> attemptsOf(Service job, JobRun run) {
    String key = keyOf(job, run);
    return Objects.requireNonNull(job.job()).runs().stream()
        .filter(each -> each.state() != JobRun.State.SKIPPED && keyOf(job, each).equals(key))
        .toList();
  }

  private static JobRun retry(Transaction tx, Service job, int number, String trace) {
    JobRun failed = JobRuns.run(job, number);
    String subject = "run " + number + " of worker " + job.name();
    if (JobVariables.isEnqueued(failed)) {
      throw new ConflictException(
          subject
              + " was an attempt of "
              + keyOf(job, failed)
              + ", which the queue retries by itself; if that request is listed as failed, retry the request");
    }
    for (JobRun attempt : attemptsOf(job, failed)) {
      requireFailed(
          tx,
          job,
          attempt,
          attempt.equals(failed)
              ? subject
              : subject + " has the same key as run " + attempt.iteration() + ", which");
    }
    Map<String, String> parameters = JobVariables.arguments(failed.parameters());
    CallArguments.check(tx, job, parameters);
    if (failed.due() == null) {

      parameters.put(JobVariables.KEY, keyOf(job, failed));
    }
    return JobRuns.startEvenIfPaused(
        tx, job, failed.due(), CallArguments.traced(tx, job, parameters, trace));
  }

  private static void requireFailed(State state, Service job, JobRun run, String subject) {
    if (run.isActive()) {
      throw new ConflictException(
          subject + " is still active; wait until it has ended, or cancel it");
    } else if (RunResults.hasCompleted(run, state.tasksOf(job.id()))) {
      String despite =
          run.state() == JobRun.State.COMPLETED
              ? ""
              : " its work, although its state is " + run.state();
      throw new ConflictException(
          subject + " has completed" + despite + "; start a new run instead of a retry");
    } else if (isStopping(state, job, run)) {
      throw new ConflictException(subject + " is still stopping; wait until its code has ended");
    }
  }

  /**
   * Checks whether a task of the run has yet to report its end. A task on a lost member may never
   * report. Such a task counts only if the job has concurrent runs, because the retry would then
   * get another slot, where no fence separates the two tasks.
   */
  private static boolean isStopping(State state, Service job, JobRun run) {
    boolean sharesSlot = job.spec().effectiveJob().concurrentRuns() <= 1;
    return state.tasksOf(job.id()).stream()
        .filter(task -> task.iteration() == run.iteration() && task.holdsNode())
        .anyMatch(task -> {
          Node node = state.node(Objects.requireNonNull(task.nodeId()));
          return !sharesSlot || (node != null && !LostTasks.includes(state, task, node));
        });
  }

  private static String keyOf(Service job, JobRun run) {
    Map<String, String> variables = JobVariables.of(job.spec(), run);
    variables.put(JobVariables.STARTED, run.startedAt().toString());
    return JobVariables.key(variables);
  }

  private static Stream<Service> workers(State state) {
    return state.services().stream()
        .filter(service -> !service.isRemoved() && WorkerLabels.isWorker(service.spec()))
        .sorted(Comparator.comparing(Service::name));
  }

  private static Service find(State state, String name) {
    Service worker = state.serviceNamed(name);
    if (worker == null || !WorkerLabels.isWorker(worker.spec())) {
      throw new NotFoundException(
          "worker "
              + name
              + " not found; the members declare "
              + workers(state).map(Service::name).toList());
    }
    return worker;
  }

  private static Service findJob(State state, String name) {
    Service worker = find(state, name);
    Check.of("WorkerOperations")
        .that(
            worker.spec().mode().isJob(),
            Fault.Code.UNSUPPORTED,
            "worker",
            name,
            "a schedule or a job; singletons and shards have no runs, so pause and resume them")
        .orThrow();
    return worker;
  }
}
