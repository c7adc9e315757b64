package io.swarm4j.internal.queue;

import io.swarm4j.internal.workers.WorkerSpecs;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.WorkerLabels;
import java.time.Duration;

/**
 * The limit and the delays of a request's attempts, which derive from the job's restart policy.
 *
 * @param attempts the number of attempts, including the first
 */
record Retries(long attempts, Duration firstDelay, RestartPolicy.Backoff backoff) {
  private static final int DEFAULT_ATTEMPTS = 10;
  private static final RestartPolicy.Backoff DOUBLING =
      new RestartPolicy.Backoff(1, Duration.ofHours(1), Duration.ZERO);

  static Retries of(ServiceSpec job) {
    RestartPolicy policy = job.task().effectiveRestart();
    // A declared worker has the condition NONE by default, which applies only to its other runs.
    boolean inherited = WorkerLabels.isWorker(job) && isInherited(policy);
    if (policy.condition() == RestartPolicy.RestartCondition.NONE && !inherited) {
      return new Retries(1, Duration.ZERO, DOUBLING);
    } else if (policy.maxAttempts() > 0) {
      return new Retries(policy.maxAttempts() + 1L, policy.delay(), policy.backoff());
    }
    return new Retries(
        DEFAULT_ATTEMPTS,
        inherited ? RestartPolicy.DEFAULT.delay() : policy.delay(),
        inherited || policy.backoff().equals(RestartPolicy.Backoff.DEFAULT)
            ? DOUBLING
            : policy.backoff());
  }

  /** Checks whether a policy is a declared worker's default, or that default with retries. */
  private static boolean isInherited(RestartPolicy policy) {
    RestartPolicy base = WorkerSpecs.NEVER;
    return policy.equals(
        policy.maxAttempts() == 0
            ? base
            : base.withMaxAttempts(policy.maxAttempts()).withDelay(policy.delay()));
  }

  Duration delayAfter(int failures) {
    return backoff.delay(firstDelay, failures);
  }
}
