package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.internal.RecordText;
import io.swarm4j.model.internal.StoredText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Specifies when a job runs, and with which parameters. A job is a service whose tasks run to
 * completion.
 *
 * <pre>{@code
 * JobPolicy nightly =
 *     JobPolicy.builder()
 *         .schedule(JobSchedule.of("30 2 * * *"))
 *         .deadline(Duration.ofHours(1))
 *         .parameters(Map.of("FORMAT", "pdf"))
 *         .build();
 * ServiceSpec report =
 *     ServiceSpec.of("report", "report:1")
 *         .withMode(new ServiceMode.ReplicatedJob(1, 1))
 *         .withJob(nightly);
 * swarm.services().apply(report);
 * }</pre>
 *
 * <p>A job that has neither a schedule nor {@code onRequest} runs once when it is created, and
 * again whenever its spec changes. See {@code docs/jobs.md} in the manual.
 *
 * @param schedule the schedule on which the job runs automatically, or null for none
 * @param onRequest whether the job runs only when a run is requested. The default is false, and a
 *     job with a schedule cannot set it
 * @param deadline the maximum duration of a run, or null for no limit
 * @param parameters the optional parameters of a run, with their default values. Tasks receive all
 *     parameters as environment variables
 * @param required the names of the parameters that every run must supply. Required parameters need
 *     {@code onRequest}
 * @param keepRuns the number of runs to keep with their tasks, or 0 for the default of 10
 * @param concurrentRuns the number of runs that may be active at the same time, at most 256, or 0
 *     for the default of 1. More than one run needs {@code onRequest}
 */
@RecordBuilder
public record JobPolicy(
    @Nullable JobSchedule schedule,
    boolean onRequest,
    @Nullable Duration deadline,
    Map<String, String> parameters,
    Set<String> required,
    int keepRuns,
    int concurrentRuns)
    implements JobPolicyBuilder.With {

  /**
   * The default policy, under which a job runs once when it is created, and again whenever its spec
   * changes.
   */
  public static final JobPolicy AT_ONCE = JobPolicyBuilder.builder().build();

  /** The number of runs that a job keeps by default. */
  public static final int DEFAULT_KEEP = 10;

  /**
   * The maximum number of concurrent runs of a job. The number is limited because the service is
   * written to the store with all its runs whenever one run starts or finishes.
   */
  private static final int MAX_CONCURRENT_RUNS = 256;

  /**
   * Creates and validates a job policy. Null collections are treated as empty.
   *
   * @param schedule the schedule on which the job runs automatically, or null for none
   * @param onRequest whether the job runs only when a run is requested
   * @param deadline the maximum duration of a run, or null for no limit
   * @param parameters the optional parameters of a run, with their default values
   * @param required the names of the parameters that every run must supply
   * @param keepRuns the number of runs to keep with their tasks, or 0 for the default of 10
   * @param concurrentRuns the number of runs that may be active at the same time, at most 256, or 0
   *     for the default of 1
   * @throws InvalidSpecException if a value is out of range, or two settings contradict each other
   * @since 0.3.0
   */
  public JobPolicy {
    parameters = Copies.map(parameters);
    // The set is sorted so that every JVM encodes the same policy to the same bytes.
    required = required == null ? Set.of() : Collections.unmodifiableSet(new TreeSet<>(required));
    keepRuns = keepRuns == 0 ? DEFAULT_KEEP : keepRuns;
    Check check = Check.of("JobPolicy");
    check
        .duration(deadline, "deadline")
        .that(
            keepRuns >= 1,
            "keepRuns",
            keepRuns,
            "1 or more, or 0 for the default of " + DEFAULT_KEEP)
        .that(
            concurrentRuns >= 0 && concurrentRuns <= MAX_CONCURRENT_RUNS,
            "concurrentRuns",
            concurrentRuns,
            "1 to " + MAX_CONCURRENT_RUNS + ", or 0 for the default of 1")
        .that(
            concurrentRuns <= 1 || onRequest,
            Fault.Code.CONTRADICTION,
            "concurrentRuns",
            concurrentRuns,
            "at most 1 unless onRequest is set; for a scheduled job, set JobSchedule.concurrency"
                + " instead")
        .that(
            schedule == null || !onRequest,
            Fault.Code.CONTRADICTION,
            "onRequest",
            onRequest,
            "false on a job with a schedule; a scheduled job can always be run on request as well")
        .that(
            required.isEmpty() || onRequest,
            Fault.Code.CONTRADICTION,
            "required",
            required,
            "no required parameters on a job that starts automatically; set onRequest, or give the"
                + " parameters default values");
    Set<?> withDefault = StoredText.ofKeys(parameters.keySet());
    for (String name : required) {
      check.that(
          !withDefault.contains(StoredText.of(name)),
          Fault.Code.CONTRADICTION,
          "required",
          name,
          "a parameter that has no default value; remove the name from either required or"
              + " parameters");
    }
    check.orThrow();
  }

  /** {@return a new builder that has the values of {@link #AT_ONCE}} */
  public static JobPolicyBuilder builder() {
    return JobPolicyBuilder.builder();
  }

  /**
   * {@return whether the job runs as soon as it is created or changed} This is the case if it has
   * no schedule and does not wait for requests.
   */
  public boolean runsAtOnce() {
    return schedule == null && !onRequest;
  }

  /**
   * Validates the parameters of a run against the parameters that this policy declares.
   *
   * @param given the parameters of the run, by name
   * @return a fault for each unknown parameter and each missing required parameter, or an empty
   *     list if the parameters are valid
   */
  public List<Fault> faults(Map<String, String> given) {
    List<Fault> faults = new ArrayList<>();
    Set<String> known = new TreeSet<>(required);
    known.addAll(parameters.keySet());
    new TreeMap<>(given)
        .forEach((name, _) -> {
          if (!known.contains(name)) {
            faults.add(
                new Fault(
                    Fault.Code.UNKNOWN_REFERENCE,
                    "parameters." + name,
                    name,
                    known.isEmpty()
                        ? "no parameters, because the job declares none"
                        : "one of the job's parameters " + known));
          }
        });
    for (String name : new TreeSet<>(required)) {
      if (!given.containsKey(name)) {
        faults.add(
            new Fault(
                Fault.Code.MISSING,
                "parameters." + name,
                "",
                "a value for this required parameter"));
      }
    }
    return faults;
  }

  /** {@return a description that hides the values which could be passwords, as events do} */
  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
