package io.swarm4j.internal.api;

import io.swarm4j.WorkerOperations;
import io.swarm4j.WorkerStatus;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.workers.WorkerPauses;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Fault;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.OutcomeUnknownException;
import io.swarm4j.model.Service;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.ReadSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Implements {@link WorkerOperations} on the default scope. */
public record WorkersApi(Host host) implements WorkerOperations {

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
        host.submit(
            tx -> {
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
        host.submit(
            tx -> {
              Service job = findJob(tx, worker);
              CallArguments.check(tx, job, given);
              return JobsApi.startEvenIfPaused(
                  tx, job, null, CallArguments.traced(tx, job, given, trace));
            }));
  }

  @Override
  public JobRun cancel(String worker, int run) {
    return new JobsApi(host).cancel(findJob(host.view(), worker).id().toString(), run);
  }

  @Override
  public JobRun retry(String worker, int run) {
    return host.join(host.submit(tx -> retry(tx, findJob(tx, worker), run)));
  }

  private static JobRun retry(Transaction tx, Service job, int number) {
    JobRun failed = JobsApi.run(job, number);
    String key = keyOf(job, failed);
    String subject = "run " + number + " of worker " + job.name();
    for (JobRun attempt : Objects.requireNonNull(job.job()).runs()) {
      if (attempt.state() != JobRun.State.SKIPPED && keyOf(job, attempt).equals(key)) {
        requireFailed(
            tx,
            job,
            attempt,
            attempt.equals(failed)
                ? subject
                : subject + " has the same key as run " + attempt.iteration() + ", which");
      }
    }
    Map<String, String> parameters = JobVariables.arguments(failed.parameters());
    CallArguments.check(tx, job, parameters);
    if (failed.due() == null) {
      WorkerPauses.requireLevel(tx, "retrying " + subject);
      parameters.put(JobVariables.KEY, key);
    }
    return JobsApi.startEvenIfPaused(tx, job, failed.due(), parameters);
  }

  private static void requireFailed(State state, Service job, JobRun run, String subject) {
    if (run.isActive()) {
      throw new ConflictException(
          subject + " is still active; wait until it has ended, or cancel it");
    } else if (run.state() == JobRun.State.COMPLETED) {
      throw new ConflictException(subject + " has completed; start a new run instead of a retry");
    }
    // A job with concurrent runs would give the retry another slot, where no fence separates them.
    if (job.spec().effectiveJob().concurrentRuns() > 1
        && state.tasksOf(job.id()).stream()
            .anyMatch(task -> task.iteration() == run.iteration() && task.holdsNode())) {
      throw new ConflictException(subject + " is still stopping; wait until its code has ended");
    }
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
