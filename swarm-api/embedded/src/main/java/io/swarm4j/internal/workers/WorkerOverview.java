package io.swarm4j.internal.workers;

import io.swarm4j.RuntimeFactory;
import io.swarm4j.Workers;
import io.swarm4j.internal.admission.CronCalendar;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.Interval;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs at the start which workers an application declares, and where and when they will run. */
public final class WorkerOverview {
  private static final Logger LOG = LoggerFactory.getLogger(Workers.class);

  private final List<ServiceSpec> specs;
  private final Instant now;

  /** Collects the workers among the runtimes that were added to a builder. */
  public WorkerOverview(List<RuntimeFactory> runtimes, Instant now) {
    this.now = now;
    this.specs =
        runtimes.stream()
            .filter(Workers.class::isInstance)
            .flatMap(workers -> ((Workers) workers).specs().stream())
            .toList();
  }

  /** Logs the workers of an embedded swarm, which has a data directory if it is durable. */
  public void logAlone(boolean durable) {
    log("is alone, not in a cluster, so every other copy of the application also runs its workers");
    List<String> forgetful =
        specs.stream().filter(WorkerOverview::makesUpRuns).map(ServiceSpec::name).toList();
    if (!durable && !forgetful.isEmpty()) {
      LOG.warn(
          "the swarm has no data directory, so the runs of {} that are due while the application"
              + " is down are lost; set swarm4j.data-directory or Swarm.Builder.dataDirectory to"
              + " make them up, or set skipMissedRuns",
          forgetful);
    }
  }

  /** Logs the workers of a node, which has no list of members if it joins with a token. */
  public void logInCluster(List<String> members) {
    log("shares its workers with the cluster " + (members.isEmpty() ? "that it joins" : members));
  }

  private static boolean makesUpRuns(ServiceSpec spec) {
    JobSchedule schedule = spec.effectiveJob().schedule();
    return schedule != null
        && schedule.missedRuns() != JobSchedule.MissedRuns.SKIP
        && Interval.delayOf(schedule) == null;
  }

  private void log(String situation) {
    if (!specs.isEmpty()) {
      LOG.info("this copy {}", situation);
    }
    specs.forEach(this::logWorker);
  }

  private void logWorker(ServiceSpec spec) {
    JobSchedule schedule = spec.effectiveJob().schedule();
    if (spec.mode() instanceof ServiceMode.Replicated mode) {
      LOG.info(
          "worker {} runs {}",
          spec.name(),
          mode.replicas() == 1 ? "as a singleton" : "in " + mode.replicas() + " shards");
    } else if (schedule == null) {
      LOG.info("worker {} runs when it is called", spec.name());
    } else if (Interval.delayOf(schedule) != null) {
      LOG.info(
          "worker {}: the schedule '{}' is due at once if it has never run, and then that long"
              + " after the end of each run",
          spec.name(),
          schedule.cron());
    } else if (CronCalendar.INSTANCE.next(schedule, now) == null) {
      LOG.warn("worker {}: {}", spec.name(), CronCalendar.describe(schedule, null, now));
    } else {
      LOG.info("worker {}: {}", spec.name(), CronCalendar.describe(schedule, null, now));
    }
  }
}
