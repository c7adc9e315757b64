package io.swarm4j.micrometer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobRun.State;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskEnds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The outcomes, the duration and the last success of the runs of one job or declared worker. For a
 * singleton or a shard, each task counts as a run.
 */
final class RunMeters implements AutoCloseable {
  private final Meters meters;
  private final List<Meter> own = new ArrayList<>();
  private final Map<State, Counter> outcomes = new EnumMap<>(State.class);
  private final Timer duration;
  private final AtomicLong lastSuccessMillis = new AtomicLong();
  private final boolean isJob;

  /**
   * Registers the meters of a service.
   *
   * @param allRunning reports whether all tasks of a singleton or of shards are running
   */
  RunMeters(Meters meters, Service service, BooleanSupplier allRunning, Supplier<Instant> clock) {
    this.meters = meters;
    this.isJob = service.spec().mode().isJob();
    Tags tags = Tags.of("service", service.qualifiedName());
    for (State state : State.values()) {
      if (state != State.RUNNING) {
        Tags outcome = tags.and("outcome", state.name().toLowerCase(Locale.ROOT));
        outcomes.put(state, meters.counter("swarm.runs", outcome, "Runs that have ended"));
      }
    }
    for (JobRun run : runsOf(service)) {
      if (run.state() == State.COMPLETED && run.endedAt() != null) {
        succeeded(run.endedAt());
      }
    }
    duration = meters.timer("swarm.run.duration", tags, "Time from the start of a run to its end");
    own.addAll(outcomes.values());
    own.add(duration);
    own.add(
        meters.seconds(
            "swarm.run.last.success.timestamp",
            tags,
            "When a run last completed, or all tasks of a singleton or of shards were last running",
            () -> {
              if (allRunning.getAsBoolean()) {
                succeeded(clock.get());
              }
              return lastSuccessMillis.get() / 1000.0;
            }));
  }

  private static List<JobRun> runsOf(Service service) {
    return service.job() == null ? List.of() : service.job().runs();
  }

  /** Counts the runs of a job that have ended in one commit. */
  void changed(Service before, Service after) {
    Set<JobRun> known = new HashSet<>(runsOf(before));
    for (JobRun run : runsOf(after)) {
      if (run.endedAt() != null && !known.contains(run)) {
        count(run.state(), run.startedAt(), run.endedAt());
      }
    }
  }

  /** Counts the task of a singleton or a shard if the task has ended. */
  void changed(Task before, Task after) {
    if (!isJob && after.state().isTerminal() && !before.state().isTerminal()) {
      Instant end = after.status().at();
      count(
          outcomeOf(after), before.state() == TaskState.RUNNING ? before.status().at() : end, end);
    }
  }

  private static State outcomeOf(Task task) {
    if (task.state() == TaskState.COMPLETE) {
      return State.COMPLETED;
    }
    return TaskEnds.isOwnFailure(task) ? State.FAILED : State.CANCELLED;
  }

  private void count(State outcome, Instant start, Instant end) {
    Objects.requireNonNull(outcomes.get(outcome)).increment();
    if (outcome != State.SKIPPED) {
      duration.record(Duration.between(start, end));
    }
    if (outcome == State.COMPLETED) {
      succeeded(end);
    }
  }

  private void succeeded(Instant at) {
    lastSuccessMillis.accumulateAndGet(at.toEpochMilli(), Math::max);
  }

  @Override
  public void close() {
    meters.remove(own);
  }
}
