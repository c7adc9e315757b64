package io.swarm4j.sim;

import static io.swarm4j.sim.SimulatedCallers.CONSTRAINT;
import static io.swarm4j.sim.SimulatedCallers.DEADLINE;
import static io.swarm4j.sim.SimulatedCallers.NOTE;
import static io.swarm4j.sim.SimulatedCallers.QUEUED_JOB;

import io.swarm4j.ImageResolver;
import io.swarm4j.Jobs;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.jobs.JobsApi;
import io.swarm4j.internal.services.ServicesApi;
import io.swarm4j.model.Placement;
import io.swarm4j.model.QuotaExceededException;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.sim.SimulatedCallers.Action;
import io.swarm4j.time.internal.Failures;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Performs the actions of the simulator's {@code queue-repairs} scenario, and reports their
 * outcomes to the {@link RequestLedger}.
 */
record QueueRepairs(Host host, RequestLedger ledger) {
  private static final String KEY = "noted";

  CompletionStage<?> act(Action action, String id) {
    Jobs jobs = new JobsApi(host);
    return switch (action) {
      case MISTYPE_CONSTRAINT -> update(job -> constrained(job, "node.role==wroker"));
      case SHORTEN_DEADLINE -> update(job -> withDeadline(job, Duration.ofSeconds(1)));
      case DROP_NOTE -> update(job -> withParameters(job, Map.of()));
      case CORRECT_JOB ->
          update(job ->
              withParameters(
                  withDeadline(constrained(job, CONSTRAINT), DEADLINE), Map.of(NOTE, "")));
      case ENQUEUE_WITH_NOTE ->
          ledger.enqueue(jobs, id, Map.of(NOTE, "urgent"), host.now().plusSeconds(5), KEY);
      case ENQUEUE_KEY_OF_NOTE -> ledger.enqueueInPlaceOfBlocked(jobs, id, KEY);
      case FILL_QUEUE -> fill(jobs, id, 0, 4_000);
      case CALL_QUEUED_JOB ->
          ledger.admitted(
              "a call", jobs.callAsync(QUEUED_JOB, Map.of("id", id), Duration.ofSeconds(12)));
      case INSPECT_PROBLEMS, INSPECT_QUEUE -> {
        ledger.inspect(host.known(), action == Action.INSPECT_QUEUE);
        yield CompletableFuture.completedFuture(null);
      }
      default -> throw new IllegalArgumentException(action.name());
    };
  }

  /** Enqueues ever smaller requests until the scope's budget has no room for the smallest. */
  private CompletionStage<Boolean> fill(Jobs jobs, String id, int count, int bytes) {
    return ledger
        .enqueue(jobs, id + "." + count, Map.of(NOTE, "x".repeat(bytes)), null, null)
        .handle((_, failure) -> failure)
        .thenCompose(failure -> {
          if (failure == null) {
            return fill(jobs, id, count + 1, bytes);
          } else if (!(Failures.cause(failure) instanceof QuotaExceededException)) {
            return CompletableFuture.failedFuture(failure);
          }
          return bytes == 0
              ? CompletableFuture.completedFuture(true)
              : fill(jobs, id, count + 1, bytes / 8);
        });
  }

  private CompletionStage<?> update(UnaryOperator<ServiceSpec> change) {
    return ledger.admitted(
        "an update",
        new ServicesApi(host, ImageResolver.NONE, false).updateAsync(QUEUED_JOB, change));
  }

  private static ServiceSpec constrained(ServiceSpec job, String constraint) {
    return job.withTask(job.task().withPlacement(Placement.constrained(constraint)));
  }

  private static ServiceSpec withDeadline(ServiceSpec job, Duration deadline) {
    return job.withJob(job.effectiveJob().withDeadline(deadline));
  }

  private static ServiceSpec withParameters(ServiceSpec job, Map<String, String> parameters) {
    return job.withJob(job.effectiveJob().withParameters(parameters));
  }
}
