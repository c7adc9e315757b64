package io.swarm4j.internal.workers;

import io.swarm4j.internal.admission.CronCalendar;
import io.swarm4j.internal.admission.WorkerCheck;
import io.swarm4j.model.Check;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.JobSchedule.Concurrency;
import io.swarm4j.model.JobSchedule.MissedRuns;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.Backoff;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.internal.WorkerLabels;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Builds the service specs for the singletons, shards and jobs that an application declares in
 * code. Such a declaration is called a worker.
 *
 * <p>The image tag of each spec encodes the kind of the worker and its number of shards. A task
 * therefore runs only on a node whose application declares the same kind and number.
 */
public final class WorkerSpecs {
  private static final String SHARDS = "shards-";
  private static final int MAX_SHARDS = 1024;
  private static final int CONCURRENT_CALLS = 16;
  private static final int KEPT_CALLS = 32;
  private static final Pattern PARAMETER = Pattern.compile("(?!SWARM_)[\\w.-]+");

  /**
   * Restarts a task immediately after its first failure, and then with delays of 2, 4, 8 and up to
   * 30 seconds.
   */
  private static final RestartPolicy ALWAYS =
      RestartPolicy.builder()
          .delay(Duration.ZERO)
          .backoff(new Backoff(1, Duration.ofSeconds(30), Duration.ofMinutes(1)))
          .build();

  /** The default restart policy of a schedule or a job. */
  public static final RestartPolicy NEVER = ALWAYS.withCondition(RestartCondition.NONE);

  private WorkerSpecs() {}

  public static ServiceSpec singleton(String name) {
    return service(name, "singleton", 1);
  }

  public static ServiceSpec sharded(String name, int count) {
    Check.of("Workers")
        .that(count >= 1 && count <= MAX_SHARDS, name + ".count", count, "1 to " + MAX_SHARDS)
        .orThrow();
    return service(name, SHARDS + count, count);
  }

  public static ServiceSpec scheduled(String name, String cron, ZoneId zone) {
    JobSchedule schedule = new JobSchedule(cron, id(zone), MissedRuns.RUN_ALL, Concurrency.QUEUE);
    return checked(job(name, "scheduled", JobPolicy.builder().schedule(schedule).build()));
  }

  public static ServiceSpec skippingMissedRuns(ServiceSpec spec) {
    JobSchedule old = scheduleOf(spec);
    return with(spec, new JobSchedule(old.cron(), old.zone(), MissedRuns.SKIP, old.concurrency()));
  }

  public static ServiceSpec skippingOverlappingRuns(ServiceSpec spec) {
    JobSchedule old = scheduleOf(spec);
    return with(
        spec, new JobSchedule(old.cron(), old.zone(), old.missedRuns(), Concurrency.FORBID));
  }

  private static JobSchedule scheduleOf(ServiceSpec spec) {
    JobSchedule schedule = spec.effectiveJob().schedule();
    Check.of("Workers")
        .that(schedule != null, "name", spec.name(), "the name of a worker that has a schedule")
        .orThrow();
    return Objects.requireNonNull(schedule);
  }

  private static ServiceSpec with(ServiceSpec spec, JobSchedule schedule) {
    return spec.withJob(spec.effectiveJob().withSchedule(schedule));
  }

  /**
   * Returns a zone name for a job schedule, which accepts only named zones. A whole-hour offset
   * maps to an {@code Etc/GMT} zone, whose sign is inverted by convention.
   */
  private static String id(ZoneId zone) {
    if (ZoneId.getAvailableZoneIds().contains(zone.getId())
        || !(zone.normalized() instanceof ZoneOffset offset)
        || offset.getTotalSeconds() % 3600 != 0) {
      return zone.getId();
    }
    int hours = offset.getTotalSeconds() / 3600;
    return hours == 0 ? "UTC" : "Etc/GMT" + (hours > 0 ? "-" : "+") + Math.abs(hours);
  }

  public static ServiceSpec job(String name, List<String> parameters) {
    Check check = Check.of("Workers");
    for (String parameter : parameters) {
      check.that(
          PARAMETER.matcher(parameter).matches(),
          name + ".parameters",
          parameter,
          "a name of letters, digits, '_', '.' and '-' that does not begin with SWARM_");
    }
    check.orThrow();
    JobPolicy policy =
        JobPolicy.builder()
            .onRequest(true)
            .required(Set.copyOf(parameters))
            .concurrentRuns(CONCURRENT_CALLS)
            .keepRuns(KEPT_CALLS)
            .build();
    return job(name, "job", policy);
  }

  private static ServiceSpec service(String name, String kind, int replicas) {
    // Continues the update after a failure, because no operator watches it. A paused update would
    // leave some shards on the old spec forever.
    UpdatePolicy update =
        UpdatePolicy.builder().failureAction(UpdatePolicy.FailureAction.CONTINUE).build();
    return fenced(name, kind, ALWAYS).withReplicas(replicas).withUpdate(update);
  }

  /**
   * Returns whether the swarm runs a worker without a call, as it does a singleton or a schedule.
   */
  public static boolean startsByItself(ServiceSpec worker) {
    JobPolicy policy = worker.job();
    return policy == null || !policy.onRequest() || policy.schedule() != null;
  }

  private static ServiceSpec job(String name, String kind, JobPolicy policy) {
    return fenced(name, kind, NEVER).withMode(new ServiceMode.ReplicatedJob(1, 1)).withJob(policy);
  }

  private static ServiceSpec fenced(String name, String kind, RestartPolicy restart) {
    ServiceSpec spec =
        // Starts with a placeholder image, because the real image is derived from the name. An
        // invalid name is then reported as an error in the name, and not in the image.
        ServiceSpec.of(name, "worker")
            .withImage("swarm4j/worker/" + name.toLowerCase(Locale.ROOT) + ":" + kind);
    return spec.withTask(spec.task().withRestart(restart))
        .withDisconnect(new DisconnectPolicy.Fence(Duration.ZERO))
        .withLabels(Map.of(WorkerLabels.KIND, kind));
  }

  /**
   * Applies a user's function to a service spec, and validates the result. The spec belongs to a
   * singleton, sharded service or job that the application declares in its code. A label records
   * which of these kinds it is. This method restores that label, because the function may replace
   * all labels.
   */
  public static ServiceSpec customized(ServiceSpec spec, UnaryOperator<ServiceSpec> change) {
    ServiceSpec changed = change.apply(spec);
    Map<String, String> labels = new TreeMap<>(changed.labels());
    labels.put(WorkerLabels.KIND, spec.labels().get(WorkerLabels.KIND));
    changed = changed.withLabels(labels);
    WorkerCheck.requireAllowedChange(spec, changed);
    return checked(changed);
  }

  private static ServiceSpec checked(ServiceSpec spec) {
    JobSchedule schedule = spec.effectiveJob().schedule();
    if (schedule != null) {
      Check.of("ServiceSpec").addAll(CronCalendar.faults(schedule)).orThrow();
    }
    return spec;
  }

  public static ServiceSpec versioned(ServiceSpec spec, @Nullable String version) {
    return version == null ? spec : WorkerLabels.with(spec, WorkerLabels.VERSION, version);
  }

  /** Returns {@code singleton}, {@code sharded}, {@code scheduled} or {@code job}. */
  public static String kindOf(ServiceSpec worker) {
    String kind = worker.labels().getOrDefault(WorkerLabels.KIND, "");
    return kind.startsWith(SHARDS) ? "sharded" : kind;
  }

  /** Returns the number of tasks that a singleton or sharded worker has unless it is paused. */
  static int declaredReplicas(ServiceSpec worker) {
    String kind = worker.labels().getOrDefault(WorkerLabels.KIND, "");
    return kind.startsWith(SHARDS) ? Integer.parseInt(kind.substring(SHARDS.length())) : 1;
  }

  /** Lets callers omit a parameter of a job, which then has the given value. */
  public static ServiceSpec withDefault(ServiceSpec job, String parameter, String value) {
    Set<String> required = new TreeSet<>(job.effectiveJob().required());
    Map<String, String> defaults = new TreeMap<>(job.effectiveJob().parameters());
    Check.of("Workers")
        .that(
            required.remove(parameter),
            job.name() + ".parameters",
            parameter,
            "one of the job's required parameters " + required)
        .orThrow();
    defaults.put(parameter, value);
    return job.withJob(
        job.effectiveJob().with(policy -> policy.required(required).parameters(defaults)));
  }
}
