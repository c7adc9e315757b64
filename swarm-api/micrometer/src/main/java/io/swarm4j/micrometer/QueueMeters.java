package io.swarm4j.micrometer;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import io.swarm4j.JobQueue;
import io.swarm4j.Swarm;
import io.swarm4j.internal.jobs.WorkerReadings;
import io.swarm4j.model.Service;
import io.swarm4j.store.View;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The gauges of the enqueued requests of each job. A job that is no longer declared keeps its
 * gauges while it has requests.
 */
final class QueueMeters {
  private final Meters meters;
  private final Swarm swarm;
  private final Map<Name, List<Meter>> gauges = new HashMap<>();
  private final Set<Name> undeclared = new HashSet<>();

  private record Name(String scope, String job) {}

  QueueMeters(Meters meters, Swarm swarm) {
    this.meters = meters;
    this.swarm = swarm;
  }

  /**
   * Keeps gauges only for the queues that have requests. The caller then adds the existing jobs.
   */
  void reset(View view) {
    Set<String> scopes = new HashSet<>(Set.of(swarm.scope()));
    view.scopes().forEach(scope -> scopes.add(scope.name()));
    for (String scope : scopes) {
      WorkerReadings.queues(swarm, scope)
          .forEach(queue -> gauges.computeIfAbsent(new Name(scope, queue.job()), this::register));
    }
    undeclared.addAll(gauges.keySet());
    dropEmpty();
  }

  void set(Service job, boolean exists) {
    Name name = new Name(job.scope(), job.name());
    if (exists) {
      gauges.computeIfAbsent(name, this::register);
      undeclared.remove(name);
    } else if (gauges.containsKey(name)
        && swarm.knownView().in(name.scope).serviceNamed(name.job) == null) {
      undeclared.add(name);
      dropEmpty();
    }
  }

  /** Removes the gauges of the undeclared jobs that have no requests any more. */
  void dropEmpty() {
    for (Name name : List.copyOf(undeclared)) {
      JobQueue queue = read(name);
      if (queue.running() + queue.waiting() + queue.failed() == 0) {
        undeclared.remove(name);
        meters.remove(Objects.requireNonNull(gauges.remove(name)));
      }
    }
  }

  private JobQueue read(Name name) {
    return WorkerReadings.queue(swarm, name.scope, name.job);
  }

  private List<Meter> register(Name name) {
    Tags tags = Tags.of("service", (name.scope.isEmpty() ? "" : name.scope + "/") + name.job);
    return List.of(
        meters.gauge(
            "swarm.queue.waiting",
            tags,
            "Enqueued requests that wait, including those that are due later",
            () -> read(name).waiting()),
        meters.gauge(
            "swarm.queue.blocked",
            tags,
            "Waiting requests whose job or parameters are no longer declared",
            () -> read(name).blocked()),
        meters.gauge(
            "swarm.queue.failed",
            tags,
            "Requests that wait until somebody retries or discards them",
            () -> read(name).failed()),
        meters.seconds(
            "swarm.queue.lag",
            tags,
            "For how long the oldest waiting request has been due",
            () -> read(name).lag().toMillis() / 1000.0));
  }
}
