package io.swarm4j.internal.jobs;

import io.swarm4j.ExecResult;
import io.swarm4j.JobQueue;
import io.swarm4j.JobRequest;
import io.swarm4j.Jobs;
import io.swarm4j.internal.admission.CronCalendar;
import io.swarm4j.internal.calls.Lookup;
import io.swarm4j.internal.calls.UpdateCall;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.queue.JobRuns;
import io.swarm4j.internal.queue.NewRequest;
import io.swarm4j.internal.queue.QueueReport;
import io.swarm4j.internal.queue.RequestWrites;
import io.swarm4j.internal.records.SharedEnqueues;
import io.swarm4j.internal.records.TransactCall;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.orchestrator.internal.JobWrites;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.TaskErrors;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements {@link Jobs} as transactions on the leader. */
public record JobsApi(Host host) implements Jobs {

  @Override
  public JobRun run(String job, Map<String, String> parameters) {
    return host.join(runAsync(job, parameters));
  }

  @Override
  public CompletionStage<JobRun> runAsync(String job, Map<String, String> parameters) {
    String trace = host.callContext().trace(job);
    return host.call(
        parameters,
        context ->
            host.submit(
                context,
                tx -> JobRuns.start(tx, JobRuns.findToCall(host, tx, job), parameters, trace)));
  }

  @Override
  public String call(String job, Map<String, String> parameters, Duration timeout) {
    UpdateCall.refuseBlocking();
    return host.waiting().joinTimed(callAsync(job, parameters, timeout), timeout);
  }

  @Override
  public ExecResult runOnce(ServiceSpec spec, Duration timeout) {
    return OneOffRun.run(host, spec, Durations.bounded(timeout));
  }

  @Override
  public CompletionStage<String> callAsync(
      String job, Map<String, String> parameters, Duration timeout) {
    return host.call(
        parameters,
        context ->
            host.forUsers(
                JobCall.begin(host, context, job, parameters, Durations.bounded(timeout))));
  }

  @Override
  public Optional<String> enqueue(
      String job, Map<String, String> parameters, @Nullable Instant due, @Nullable String key) {
    NewRequest request = new NewRequest(host, job, parameters, due, key);
    UpdateCall.refuseBlocking();
    if (host.join(SharedEnqueues.store(host, request))) {
      return Optional.of(request.id());
    }
    Enqueuing call = new Enqueuing(host, request);
    call.transaction.join();
    return call.id;
  }

  @Override
  public CompletionStage<String> enqueueAsync(String job, Map<String, String> parameters) {
    Enqueuing call = new Enqueuing(host, new NewRequest(host, job, parameters, null, null));
    return call.transaction.startInOrder(() -> call.id.orElseThrow());
  }

  @Override
  public CompletionStage<Optional<String>> enqueueAsync(
      String job, Map<String, String> parameters, @Nullable Instant due, @Nullable String key) {
    Enqueuing call = new Enqueuing(host, new NewRequest(host, job, parameters, due, key));
    return call.transaction.startInOrder(() -> call.id);
  }

  /** Enqueues through a transaction, whose receipt makes a repetition at a new leader safe. */
  private static final class Enqueuing {
    final TransactCall transaction;
    volatile Optional<String> id = Optional.empty();

    Enqueuing(Host host, NewRequest request) {
      transaction =
          TransactCall.anonymous(
              host, tx -> id = tx.enqueue(request) ? Optional.of(request.id()) : Optional.empty());
    }
  }

  @Override
  public boolean cancelRequest(String job, String key) {
    return host.join(host.submit(tx -> RequestWrites.cancel(tx, job, key)));
  }

  @Override
  public boolean rescheduleRequest(String job, String key, Instant due) {
    return host.join(host.submit(tx -> RequestWrites.reschedule(tx, job, key, due)));
  }

  @Override
  public void retryRequest(String job, String id) {
    write(tx -> RequestWrites.retry(tx, job, id));
  }

  @Override
  public void discardRequest(String job, String id) {
    write(tx -> RequestWrites.discard(tx, job, id));
  }

  private void write(Consumer<Transaction> change) {
    host.join(
        host.submit(tx -> {
          change.accept(tx);
          return true;
        }));
  }

  @Override
  public List<JobQueue> queues() {
    return QueueReport.summaries(host.view(), host.now(), host.chain().eligibility());
  }

  @Override
  public List<JobRequest> requests(
      String job, JobRequest.@Nullable State state, @Nullable String after, int limit) {
    return QueueReport.page(host.view(), host.now(), job, state, after, limit);
  }

  @Override
  public Optional<String> result(String job, int iteration) {
    View view = host.view();
    Service service = JobRuns.find(view, job);
    return JobCall.result(view, service, JobRuns.run(service, iteration));
  }

  @Override
  public JobRun cancel(String job, int iteration) {
    return host.join(cancelAsync(job, iteration));
  }

  @Override
  public CompletionStage<JobRun> cancelAsync(String job, int iteration) {
    return host.submit(tx -> {
      Service service = JobRuns.find(Lookup.TO_CHANGE, tx, job);
      JobRun run = JobRuns.run(service, iteration);
      RequestWrites.giveUp(tx, service, run);
      if (!run.isActive()) {
        return run;
      }
      return JobRuns.run(
          JobWrites.end(tx, service, run, JobRun.State.CANCELLED, "cancelled on request"),
          iteration);
    });
  }

  @Override
  public List<JobRun> runs(String job) {
    View view = host.view();
    Service service = JobRuns.find(view, job);
    JobStatus status = service.job();
    return status == null
        ? List.of()
        : status.runs().stream().map(run -> withLastError(view, service, run)).toList();
  }

  @Override
  public Optional<Instant> next(String job) {
    Service service = JobRuns.find(host.view(), job);
    JobSchedule schedule = service.spec().effectiveJob().schedule();
    JobStatus status = service.job();
    if (schedule == null || WorkerLabels.isPaused(service.spec())) {
      return Optional.empty();
    }
    return Optional.ofNullable(CronCalendar.nextRun(schedule, status, host.now()));
  }

  @Override
  public JobRun await(String job, int iteration, Duration timeout) {
    return host.waiting().joinTimed(awaitAsync(job, iteration, timeout), timeout);
  }

  @Override
  public CompletionStage<JobRun> awaitAsync(String job, int iteration, Duration timeout) {
    Service service = JobRuns.find(host.view(), job);
    JobRun known = JobRuns.run(service, iteration);
    return host.watches()
        .awaitAsync(view -> !isActive(view, service.id(), iteration), timeout)
        .thenApply(_ -> {
          Service now = host.known().service(service.id());
          JobRun latest = now == null || now.job() == null ? null : now.job().run(iteration);
          if (now == null || latest == null) {
            return known;
          } else if (!latest.isActive()) {
            return withLastError(host.known(), now, latest);
          }
          String problem = lastProblem(host, host.known(), now, iteration);
          return problem.isEmpty() ? latest : latest.withMessage(problem);
        });
  }

  /**
   * Explains why a run of a job has not ended, for a wait that has timed out. The result is the
   * last error of the run's tasks, or else the reason why they wait, or else an empty string.
   *
   * @param iteration the number of the run, or 0 for all active runs
   */
  static String lastProblem(Host host, View view, Service job, int iteration) {
    Set<Integer> runs =
        iteration > 0 || job.job() == null
            ? Set.of(iteration)
            : job.job().active().stream().map(JobRun::iteration).collect(Collectors.toSet());
    List<Task> tasks =
        view.tasksOf(job.id()).stream().filter(task -> runs.contains(task.iteration())).toList();
    Set<TaskId> ids = tasks.stream().map(Task::id).collect(Collectors.toSet());
    return lastError(view, tasks.stream())
        .orElseGet(() ->
            host.convergenceOf(view, job, Duration.ZERO).account(job).problems().stream()
                .filter(problem -> problem.task() == null || ids.contains(problem.task()))
                .map(Object::toString)
                .findFirst()
                .orElse(""));
  }

  /**
   * Adds the last error of its tasks to the message of a run that has passed its deadline. The
   * stored message lacks the error, because the history and the monitor port show that message.
   */
  static JobRun withLastError(State state, Service job, JobRun run) {
    if (run.state() != JobRun.State.TIMED_OUT) {
      return run;
    }
    return lastError(
            state,
            state.tasksOf(job.id()).stream().filter(task -> task.iteration() == run.iteration()))
        .map(error -> run.withMessage(run.message() + "; " + error))
        .orElse(run);
  }

  private static Optional<String> lastError(State state, Stream<Task> tasks) {
    return tasks
        .filter(task -> TaskEnds.isOwnFailure(task) && !task.status().err().isEmpty())
        .max(Comparator.comparingLong(Task::generation))
        .map(task -> "the last error was: " + TaskErrors.forInspection(state, task).err());
  }

  private static boolean isActive(View view, ServiceId id, int iteration) {
    @Nullable Service service = view.service(id);
    JobRun run = service == null || service.job() == null ? null : service.job().run(iteration);
    return run != null && run.isActive();
  }
}
