package io.swarm4j.micrometer;

import io.micrometer.core.instrument.MeterRegistry;
import io.swarm4j.Swarm;
import io.swarm4j.model.Node;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the meters of one registry up to date with a swarm. Counters and timers are updated from
 * the swarm's change feed, and gauges read the latest state.
 */
final class Recording implements ChangeFeed.Listener, AutoCloseable {
  /**
   * How long changes of the swarm's state are collected before the meters are updated. The delay is
   * much shorter than a scrape interval. It is also much shorter than the time for which the swarm
   * retains undelivered changes.
   */
  private static final Duration DELAY = Duration.ofMillis(50);

  private final Swarm swarm;
  private final Meters meters;
  private final TaskCounts counts = new TaskCounts();
  private final TaskMeters tasks;
  private final VolumeMeters volumes;
  private final QueueMeters queues;
  private final StateMeters state;
  private final UsageMeters usage;

  /**
   * Keeps the process meters from being garbage-collected, because the registry references the
   * sources of its counters only weakly.
   */
  @SuppressWarnings({"FieldCanBeLocal", "unused"})
  private final ProcessMeters process;

  private final Map<ServiceId, ServiceMeters> services = new HashMap<>();
  private final Map<ServiceId, RunMeters> runs = new HashMap<>();
  private AutoCloseable watch = () -> {};
  private boolean closed;

  Recording(Swarm swarm, MeterRegistry registry) {
    this.swarm = swarm;
    this.meters = new Meters(registry);
    this.tasks = new TaskMeters(meters, counts);
    this.volumes = new VolumeMeters(meters);
    this.queues = new QueueMeters(meters, swarm);
    this.state = new StateMeters(meters);
    this.usage = new UsageMeters(meters, swarm);
    this.process = new ProcessMeters(meters, swarm);
    follow();
  }

  private synchronized void follow() {
    if (closed) {
      return;
    }
    View view = swarm.knownView();
    services.values().forEach(ServiceMeters::close);
    services.clear();
    runs.values().forEach(RunMeters::close);
    runs.clear();
    queues.reset(view);
    view.services().forEach(service -> change(null, service));
    followScopes(view);
    tasks.reset();
    volumes.reset(view);
    counts.set(view);
    state.set(view);
    watch = swarm.watchInBatches(view.revision(), DELAY, this);
  }

  @Override
  public synchronized void changed(Commit commit, List<Change> changes) {
    if (closed) {
      return;
    }
    // Removes meters first, because one commit can replace a service by another of the same name.
    for (Change change : changes) {
      if (change.before() instanceof Service before
          && !(change.after() instanceof Service after && !after.isRemoved())) {
        change(before, null);
      }
    }
    for (Change change : changes) {
      if (change.latest() instanceof Task task) {
        volumes.changed(task.id(), (Task) change.after());
      }
      if (change.after() instanceof Task task) {
        if (!task.state().isBefore(TaskState.RUNNING) && change.before() instanceof Task before) {
          tasks.changed(before, task, commit.after());
          RunMeters ofService = runs.get(task.serviceId());
          if (ofService != null) {
            ofService.changed(before, task);
          }
        }
      } else if (change.after() instanceof Node node) {
        tasks.changed((Node) change.before(), node, commit.after());
      } else if (change.latest() instanceof Service) {
        Service before = (Service) change.before();
        Service after = (Service) change.after();
        change(before, after);
        state.changed(before, after);
        if (before != null && after != null && runs.containsKey(after.id())) {
          runs.get(after.id()).changed(before, after);
        }
      } else if (change.latest() instanceof Scope) {
        followScopes(commit.after());
        queues.dropEmpty();
      }
    }
    counts.set(commit.after());
    state.set(commit.after());
  }

  private void followScopes(View view) {
    Set<String> names = new HashSet<>(Set.of(swarm.scope()));
    view.scopes().stream().filter(scope -> !scope.isRemoved()).map(Scope::name).forEach(names::add);
    usage.setScopes(names);
  }

  /**
   * Registers, updates or removes the meters of a service. The meters are removed as soon as the
   * service is marked as removed, because a new service can reuse the name while the old tasks are
   * still stopping.
   */
  private void change(@Nullable Service before, @Nullable Service after) {
    Service latest = after == null ? Objects.requireNonNull(before) : after;
    if (latest.spec().mode().isJob()) {
      queues.set(latest, after != null && !after.isRemoved());
    }
    if (after == null || after.isRemoved()) {
      ServiceMeters gone = services.remove(latest.id());
      if (gone != null) {
        gone.close();
        tasks.removed(latest.id());
      }
      RunMeters ended = runs.remove(latest.id());
      if (ended != null) {
        ended.close();
      }
    } else {
      services
          .computeIfAbsent(
              after.id(),
              id ->
                  new ServiceMeters(
                      meters,
                      counts,
                      usage,
                      id,
                      after.qualifiedName(),
                      () -> state.delayOf(id, swarm.time().now()),
                      swarm))
          .set(after);
      if (after.spec().mode().isJob() || WorkerLabels.isWorker(after.spec())) {
        ServiceMeters current = Objects.requireNonNull(services.get(after.id()));
        runs.computeIfAbsent(
            after.id(),
            _ -> new RunMeters(meters, after, current::areAllRunning, swarm.time()::now));
      }
    }
  }

  @Override
  public void lost(long revision) {
    follow();
  }

  @Override
  public synchronized void close() {
    closed = true;
    try {
      watch.close();
    } catch (Exception failed) {
      throw new SwarmException("the metrics could not close their watch on the swarm", failed);
    }
    meters.close();
  }
}
