package io.swarm4j.internal.queue;

import io.swarm4j.internal.calls.Lookup;
import io.swarm4j.internal.host.Host;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Fault;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Service;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.orchestrator.internal.JobWrites;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds jobs and their runs, and starts a run within a transaction. */
public final class JobRuns {
  private JobRuns() {}

  public static Service find(State state, String job) {
    return find(Lookup.TO_READ, state, job);
  }

  public static Service find(Lookup lookup, State state, String job) {
    Service service = lookup.service(state, job);
    Check.of("ServiceSpec")
        .that(
            service.spec().mode().isJob(),
            Fault.Code.UNSUPPORTED,
            "mode",
            service.spec().mode(),
            "ReplicatedJob or GlobalJob: service " + service.name() + " is not a job")
        .orThrow();
    return service;
  }

  /** Finds a job, and adds to the error why this process has not declared it. */
  public static Service findToCall(Host host, State state, String job) {
    String why = state.serviceNamed(job) == null ? host.callContext().whyUndeclared(job) : "";
    if (!why.isEmpty()) {
      throw new NotFoundException("service " + job + " not found: " + why);
    }
    return find(Lookup.TO_CHANGE, state, job);
  }

  public static JobRun run(Service service, int iteration) {
    JobRun run = service.job() == null ? null : service.job().run(iteration);
    if (run == null) {
      throw new NotFoundException(
          "job "
              + service.name()
              + " has no run "
              + iteration
              + "; the swarm keeps only its last runs");
    }
    return run;
  }

  /** Returns the total size in bytes of the names and values of a job run's parameters. */
  public static int size(Map<String, String> parameters) {
    long bytes = 0;
    for (Map.Entry<String, String> each : parameters.entrySet()) {
      bytes += Payload.of(each.getKey()).size() + Payload.of(each.getValue()).size();
    }
    return (int) Math.min(bytes, Integer.MAX_VALUE / 2);
  }

  public static JobRun start(
      Transaction tx, Service service, Map<String, String> parameters, String trace) {
    CallArguments.check(tx, service, parameters);
    if (WorkerLabels.isPaused(service.spec())) {
      throw new ConflictException(paused(service));
    }
    return startEvenIfPaused(
        tx, service, null, CallArguments.traced(tx, service, parameters, trace));
  }

  public static String paused(Service worker) {
    return "worker " + worker.name() + " is paused; resume it first";
  }

  public static JobRun startEvenIfPaused(
      Transaction tx, Service service, @Nullable Instant due, Map<String, String> parameters) {
    if (!JobWrites.mayStart(
        service.withSpec(WorkerLabels.with(service.spec(), WorkerLabels.PAUSED, null)))) {
      int allowed = service.spec().effectiveJob().concurrentRuns();
      throw new ConflictException(
          "run "
              + Objects.requireNonNull(service.job()).active().getFirst().iteration()
              + " of job "
              + service.name()
              + " has not ended, and the job does not allow "
              + (allowed > 1 ? "more than " + allowed : "two")
              + " runs at the same time; wait until it has ended, or cancel it");
    }
    Service started = JobWrites.start(tx, service, due, parameters);
    return Objects.requireNonNull(Objects.requireNonNull(started.job()).latest());
  }
}
