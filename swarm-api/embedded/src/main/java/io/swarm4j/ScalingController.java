package io.swarm4j;

import io.swarm4j.Autoscaler.Metric;
import io.swarm4j.Autoscaler.Policy;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.RolloutRecord.Outcome;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.Usage;
import io.swarm4j.model.UsageReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the {@link Autoscaler} as a controller that is called for each stored scaling policy.
 * The controller samples the load of each service periodically, and scales down only after the load
 * has stayed low for the time that the policy sets. The samples are kept only in memory, so this
 * waiting time starts again on a new leader.
 */
final class ScalingController implements Controller {
  private static final Logger LOG = LoggerFactory.getLogger(ScalingController.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /**
   * The longest time between two load samples of a service. After a longer gap, the earlier samples
   * are no longer used. Such a gap occurs, for example, between two leadership terms.
   */
  private static final Duration MAX_PAUSE = INTERVAL.multipliedBy(4);

  /**
   * The fraction by which the load may deviate from its target without causing a change of the
   * replica count.
   */
  private static final double TOLERANCE = 0.1;

  /**
   * The tolerance for measurement error, which is subtracted from the required replica count before
   * rounding up. For example, a load that needs 3.04 tasks results in 3 replicas, not 4.
   */
  private static final double NOISE = 0.05;

  private final Swarm swarm;
  private final Records<Policy> policies;
  private final Map<String, Observation> observations = new ConcurrentHashMap<>();

  ScalingController(Swarm swarm, Records<Policy> policies) {
    this.swarm = swarm;
    this.policies = policies;
  }

  private record Decision(int replicas, String reason) {}

  @Override
  public void reconcile(String name, SwarmTransaction whole) {
    Policy policy = whole.get(policies, name).orElse(null);
    if (policy == null) {
      observations.remove(name);
      return;
    }
    whole.callAgainAfter(INTERVAL);
    int slash = name.indexOf('/');
    String scope = slash < 0 ? null : name.substring(0, slash);
    SwarmTransaction tx = scope == null ? whole : whole.in(scope);
    Services services = (scope == null ? swarm : swarm.scopes().open(scope)).services();
    Service service = tx.service(name.substring(slash + 1)).orElse(null);
    if (service == null) {
      return; // Does nothing yet, because the service may be deployed after its scaling policy.
    }
    if (!(service.spec().mode() instanceof ServiceMode.Replicated mode)) {
      throw new ConflictException(
          "service " + name + " is not replicated, and cannot be scaled; remove its policy");
    }
    Observation seen =
        observations.compute(
            name,
            (_, earlier) ->
                earlier != null && earlier.continuesWith(service, tx.now())
                    ? earlier
                    : new Observation(service.id(), tx.now()));
    Decision decision = decide(policy, service, mode.replicas(), services, seen);
    if (decision == null) {
      return;
    }
    int admitted = admitted(services, service, mode.replicas(), decision.replicas(), seen);
    if (admitted != mode.replicas()) {
      String limited = admitted < decision.replicas() ? "; more are not admitted" : "";
      swarm.as(
          "autoscaler: " + decision.reason() + limited,
          () -> {
            tx.autoscale(service.name(), admitted);
            return admitted;
          });
    }
  }

  /**
   * Returns the new replica count with the reason for it, or null if the count should not change.
   */
  private static @Nullable Decision decide(
      Policy policy, Service service, int replicas, Services services, Observation seen) {
    if (replicas == 0) {
      // Do not scale up from 0 replicas, because the user has stopped the service on purpose.
      return null;
    }
    int bounded = bounded(policy, replicas);
    if (bounded < replicas) {
      return new Decision(
          bounded, "the maximum number of replicas in the policy is " + policy.max());
    }
    UsageReport report = services.usage(service.name());
    List<Task> tasks =
        services.tasks(service.name()).stream().filter(Task::isDesiredAlive).toList();
    boolean known = seen.wereAllReady(tasks);
    OptionalDouble load = seen.load(policy.metric(), tasks, report);
    if (load.isEmpty()) {
      seen.restartCalmPeriod(report.at());
      return bounded == replicas
          ? null
          : new Decision(
              bounded, "the minimum number of replicas in the policy is " + policy.min());
    }
    double needed = load.getAsDouble() / policy.target();
    boolean near = Math.abs(needed / replicas - 1) <= TOLERANCE;
    int wanted = bounded(policy, near ? replicas : Math.ceil(needed - NOISE));
    boolean settled =
        known && !isRollingOut(service) && tasks.stream().allMatch(task -> task.status().isReady());
    int calm =
        seen.peakReplicas(report.at(), settled ? wanted : Math.max(wanted, replicas), policy);
    int next = Math.max(wanted, Math.min(calm, replicas));
    String unit = policy.metric() == Metric.CPU ? "cores" : "connections";
    String reason =
        String.format(
            Locale.ROOT,
            "load %.2f %s, target %s a task",
            load.getAsDouble(),
            unit,
            policy.target());
    return next == replicas ? null : new Decision(next, reason);
  }

  private static int bounded(Policy policy, double replicas) {
    return (int) Math.max(policy.min(), Math.min(policy.max(), replicas));
  }

  private static boolean isRollingOut(Service service) {
    Outcome latest = service.rollouts().isEmpty() ? null : service.rollouts().getFirst().outcome();
    return service.hold() != null || latest == Outcome.UNDER_WAY || latest == Outcome.PAUSED;
  }

  /**
   * Returns the highest replica count up to {@code wanted} that quotas and admission hooks allow.
   * The count is found by a binary search that tries each candidate in a dry run.
   */
  private static int admitted(
      Services services, Service service, int present, int wanted, Observation seen) {
    int fits = Math.min(present, wanted);
    int tooMany = wanted + 1;
    String refusal = "";
    for (int tried = wanted; tried > fits; tried = fits + (tooMany - fits) / 2) {
      try {
        services.asGiven().plan(service.spec().withReplicas(tried));
        fits = tried;
      } catch (ConflictException | InvalidSpecException | PermissionDeniedException refused) {
        tooMany = tried;
        refusal = String.valueOf(refused.getMessage());
      }
    }
    if (seen.isNewRefusal(refusal)) {
      LOG.warn(
          "service {} needs {} replicas, but the swarm rejects that many: {}",
          service.name(),
          wanted,
          refusal);
    }
    return fits;
  }

  /**
   * The recent load samples of one service. The controller starts a new instance if no sample has
   * been taken for {@link #MAX_PAUSE}.
   *
   * <p>The methods are synchronized, because a controller call from an earlier leadership term may
   * still be running when a call of the new term begins.
   */
  private static final class Observation {
    private final ServiceId service;

    /**
     * The recent peaks of the desired replica count, oldest first. Each count is lower than the one
     * before it. The first element is therefore the highest count within the policy's delay before
     * scaling down.
     */
    private final ArrayDeque<Wanted> peaks = new ArrayDeque<>();

    private Map<TaskId, Usage> earlier = Map.of();
    private Instant at;
    private Instant observedSince;
    private String refusal = "";

    private record Wanted(Instant at, int replicas) {}

    Observation(ServiceId service, Instant now) {
      this.service = service;
      this.at = now;
      this.observedSince = now;
    }

    synchronized boolean continuesWith(Service present, Instant now) {
      return service.equals(present.id()) && now.isBefore(at.plus(MAX_PAUSE));
    }

    /**
     * Returns the total load of a service's ready tasks, or empty if data is missing. The usage in
     * {@code report} is remembered, because CPU load is computed from the difference between two
     * calls.
     *
     * <p>The CPU time of a task that was not ready at the previous call is ignored, because startup
     * work is not load.
     */
    synchronized OptionalDouble load(Metric metric, List<Task> tasks, UsageReport report) {
      Map<TaskId, Usage> before = earlier;
      Duration span = Duration.between(at, report.at());
      Map<TaskId, Usage> ready = new HashMap<>();
      for (Task task : tasks) {
        Usage usage = report.tasks().get(task.id());
        if (usage != null && task.status().isReady()) {
          ready.put(task.id(), usage);
        }
      }
      Set<TaskId> missing = new HashSet<>();
      report.missing().forEach(gap -> missing.addAll(gap.tasks()));
      boolean complete = tasks.stream().noneMatch(task -> missing.contains(task.id()));
      earlier = complete ? ready : Map.of();
      at = report.at();
      if (!complete || ready.isEmpty() || span.compareTo(INTERVAL.dividedBy(2)) < 0) {
        return OptionalDouble.empty();
      } else if (metric == Metric.CONNECTIONS) {
        return OptionalDouble.of(ready.values().stream().mapToDouble(Usage::openConnections).sum());
      }
      long nanos = 0;
      for (Map.Entry<TaskId, Usage> task : ready.entrySet()) {
        Usage then = before.getOrDefault(task.getKey(), task.getValue());
        nanos += task.getValue().cpu().minus(then.cpu()).toNanos();
      }
      return before.isEmpty()
          ? OptionalDouble.empty()
          : OptionalDouble.of((double) nanos / span.toNanos());
    }

    /**
     * Checks whether the previous load sample covers all the given tasks. A sample covers only the
     * tasks that were ready when it was taken.
     */
    synchronized boolean wereAllReady(List<Task> tasks) {
      return tasks.stream().allMatch(task -> earlier.containsKey(task.id()));
    }

    /** Restarts the calm period, which must pass before the service is scaled down. */
    synchronized void restartCalmPeriod(Instant now) {
      observedSince = now;
    }

    /**
     * Records the replica count that is desired now, and returns the highest count that was desired
     * during the last {@code policy.calm()}. That period is the delay before scaling down. Until
     * the service has been observed for a whole period, this method returns {@link
     * Integer#MAX_VALUE}, which prevents scaling down.
     */
    synchronized int peakReplicas(Instant now, int replicas, Policy policy) {
      peaks.removeIf(peak ->
          peak.replicas() <= replicas
              || Duration.between(peak.at(), now).compareTo(policy.calm()) > 0);
      peaks.add(new Wanted(now, replicas));
      boolean observed = Duration.between(observedSince, now).compareTo(policy.calm()) >= 0;
      return observed ? peaks.element().replicas() : Integer.MAX_VALUE;
    }

    synchronized boolean isNewRefusal(String latest) {
      boolean news = !latest.isEmpty() && !latest.equals(refusal);
      refusal = latest;
      return news;
    }
  }
}
