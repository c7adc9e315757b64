package io.swarm4j.micrometer;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import io.swarm4j.Swarm;
import io.swarm4j.internal.jobs.WorkerReadings;
import io.swarm4j.micrometer.TaskCounts.Phase;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.internal.ScheduleDelay;
import io.swarm4j.model.internal.WorkerLabels;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * The meters of one service: its tasks by state, its desired number of tasks, its resource usage,
 * and the delay of a job.
 */
final class ServiceMeters implements AutoCloseable {
  private final Meters meters;
  private final List<Meter> own = new ArrayList<>();
  private final Swarm swarm;
  private final TaskCounts tasks;
  private final ServiceId id;
  private final String name;
  private final Supplier<ScheduleDelay> delay;
  private volatile int wanted;
  private volatile boolean paused;
  private volatile boolean holdsLeases;
  private boolean hasJobMeters;
  private boolean hasWorkerMeters;

  ServiceMeters(
      Meters meters,
      TaskCounts tasks,
      UsageMeters usage,
      ServiceId service,
      String name,
      Supplier<ScheduleDelay> delay,
      Swarm swarm) {
    this.name = name;
    this.delay = delay;
    this.swarm = swarm;
    this.tasks = tasks;
    this.id = service;
    this.meters = meters;
    own.addAll(usage.ofService(service, name));
    for (Phase phase : Phase.values()) {
      own.add(
          meters.gauge(
              "swarm.tasks",
              Tags.of("service", name, "state", phase.name().toLowerCase(Locale.ROOT)),
              "Tasks of a service that have not ended, by state",
              () -> phase == Phase.RUNNING ? running() : tasks.of(service, phase)));
    }
    own.add(
        meters.gauge(
            "swarm.tasks.wanted",
            Tags.of("service", name),
            "Desired replicas of a replicated service; for any other service, its tasks that have"
                + " not ended",
            () -> wanted >= 0 ? wanted : sum(tasks, service)));
  }

  private static int sum(TaskCounts tasks, ServiceId service) {
    return Arrays.stream(Phase.values()).mapToInt(phase -> tasks.of(service, phase)).sum();
  }

  void set(Service service) {
    wanted = service.spec().mode() instanceof ServiceMode.Replicated mode ? mode.replicas() : -1;
    holdsLeases = WorkerLabels.isWorker(service.spec()) && !service.spec().mode().isJob();
    paused = WorkerLabels.isPaused(service.spec());
    if (WorkerLabels.isWorker(service.spec()) && !hasWorkerMeters) {
      hasWorkerMeters = true;
      own.add(
          meters.gauge(
              "swarm.worker.paused",
              Tags.of("service", name),
              "1 while an operator has paused a declared worker",
              () -> paused ? 1 : 0));
    }
    if (service.spec().mode().isJob() && !hasJobMeters) {
      hasJobMeters = true;
      addJobMeters();
    }
  }

  /**
   * Returns the number of running tasks. A process without a leader reports none for a singleton or
   * shards, because it cannot know whether they still have their leases.
   */
  private int running() {
    return holdsLeases && !WorkerReadings.isCurrent(swarm) ? 0 : tasks.of(id, Phase.RUNNING);
  }

  /** Checks whether the service is replicated, wants tasks, and runs all of them. */
  boolean areAllRunning() {
    int replicas = wanted;
    return replicas > 0 && running() >= replicas;
  }

  private void addJobMeters() {
    Tags tags = Tags.of("service", name);
    own.add(
        meters.seconds(
            "swarm.schedule.lag",
            tags,
            "How far a job is behind its schedule",
            () -> delay.get().lag().toMillis() / 1000.0));
    own.add(
        meters.gauge(
            "swarm.runs.stuck",
            tags,
            "Tasks of a job that were told to stop and have not ended",
            () -> delay.get().stuck().size()));
    own.add(
        meters.gauge(
            "swarm.calls.waiting",
            tags,
            "Calls of a job that wait for a free run or for the end of a pause",
            () -> WorkerReadings.waitingCalls(swarm, id)));
  }

  @Override
  public void close() {
    meters.remove(own);
  }
}
