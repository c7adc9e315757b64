package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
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
 * When and how often a job runs, and with which parameters.
 *
 * @param schedule when it runs by itself; null for no schedule
 * @param onRequest whether it runs only on request. Otherwise, a job without a schedule runs once
 *     when it is created, and again whenever its spec changes
 * @param deadline maximum duration of a run; null for no limit
 * @param parameters names of parameters with their defaults; tasks get them as environment
 *     variables
 * @param required names of parameters that every run needs
 * @param keepRuns how many runs to keep with their tasks; 0 for {@link #DEFAULT_KEEP}
 * @param concurrentRuns how many runs may be active at the same time; 0 for one
 */
@RecordBuilder
public record JobPolicy(
    @Nullable JobSchedule schedule,
    boolean onRequest,
    @Nullable Duration deadline,
    Map<String, String> parameters,
    Set<String> required,
    int keepRuns,
    @SinceLevel(3) int concurrentRuns)
    implements JobPolicyBuilder.With {

  /** Runs once, at once. */
  public static final JobPolicy AT_ONCE = JobPolicyBuilder.builder().build();

  /** Default number of runs to keep. */
  public static final int DEFAULT_KEEP = 10;

  /** The job is stored anew with all its runs whenever one of them begins or ends. */
  private static final int MAX_CONCURRENT_RUNS = 256;

  /** With one run at a time, unless its schedule allows more. */
  public JobPolicy(
      @Nullable JobSchedule schedule,
      boolean onRequest,
      @Nullable Duration deadline,
      Map<String, String> parameters,
      Set<String> required,
      int keepRuns) {
    this(schedule, onRequest, deadline, parameters, required, keepRuns, 0);
  }

  public JobPolicy {
    parameters = Copies.map(parameters);
    // In order, so that every JVM encodes the same policy alike.
    required = required == null ? Set.of() : Collections.unmodifiableSet(new TreeSet<>(required));
    keepRuns = keepRuns == 0 ? DEFAULT_KEEP : keepRuns;
    Check check = Check.of("JobPolicy");
    check
        .duration(deadline, "deadline")
        .that(keepRuns >= 1, "keepRuns", keepRuns, "1 or more, 0 for " + DEFAULT_KEEP)
        .that(
            concurrentRuns >= 0 && concurrentRuns <= MAX_CONCURRENT_RUNS,
            "concurrentRuns",
            concurrentRuns,
            "1 to " + MAX_CONCURRENT_RUNS + ", or 0 for one")
        .that(
            concurrentRuns <= 1 || onRequest,
            Fault.Code.CONTRADICTION,
            "concurrentRuns",
            concurrentRuns,
            "several runs only with onRequest; a schedule has its concurrency")
        .that(
            schedule == null || !onRequest,
            Fault.Code.CONTRADICTION,
            "onRequest",
            onRequest,
            "false on a job with a schedule; it can be run in between at any time")
        .that(
            required.isEmpty() || onRequest,
            Fault.Code.CONTRADICTION,
            "required",
            required,
            "no required parameters on a job that runs by itself; set onRequest, or give them"
                + " defaults");
    for (String name : required) {
      check.that(
          !parameters.containsKey(name),
          Fault.Code.CONTRADICTION,
          "required",
          name,
          "a parameter without default");
    }
    check.orThrow();
  }

  /** Starts from {@link #AT_ONCE}. */
  public static JobPolicyBuilder builder() {
    return JobPolicyBuilder.builder();
  }

  /** Whether it starts as soon as it is created or changed. */
  public boolean runsAtOnce() {
    return schedule == null && !onRequest;
  }

  /**
   * What is wrong with the parameters of a run; empty if nothing is.
   *
   * @param given name and value of each
   */
  public List<Fault> faults(Map<String, String> given) {
    List<Fault> faults = new ArrayList<>();
    Set<String> known = new TreeSet<>(required);
    known.addAll(parameters.keySet());
    new TreeMap<>(given)
        .forEach(
            (name, value) -> {
              if (!known.contains(name)) {
                faults.add(
                    new Fault(
                        Fault.Code.UNKNOWN_REFERENCE,
                        "parameters." + name,
                        name,
                        "parameters of the job: " + (known.isEmpty() ? "none" : known)));
              }
            });
    for (String name : new TreeSet<>(required)) {
      if (!given.containsKey(name)) {
        faults.add(new Fault(Fault.Code.MISSING, "parameters." + name, "", "a value"));
      }
    }
    return faults;
  }
}
