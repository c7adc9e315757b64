package io.swarm4j.internal.admission;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.StoreObject;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.Footprint;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what all named scopes store within a share of the heap, so that the rest is free for the
 * copies that requests, the log and its caches make. It judges by the state, not by the heap's
 * momentary use: what is removed is free at once. Thread-safe.
 */
final class StateCapacity {
  /** What a manager needs beside its state. */
  private static final long WORKING_BYTES = 96L << 20;

  private static final double SHARE = 0.6;

  /** A scope that has at most this part of the capacity is small. */
  private static final int SMALL = 64;

  /** Small scopes still have room when the others are refused, and scaling down after them. */
  private static final double MAX_FOR_SMALL = 1.25;

  private static final double MAX_FOR_SCALING_DOWN = 1.5;

  /** The state is counted again after growth by this part of the capacity. */
  private static final int RECOUNT_AFTER = 16;

  /** A manager that is full pauses for so many times as long as the last count took. */
  private static final int RECOUNT_PAUSE = 20;

  /** A count that takes less than this needs no pause. */
  private static final long SHORT_COUNT_NANOS = 2_000_000;

  private static final int RECORD_BYTES = 512;
  private static final int SCOPE_BYTES = 1024;

  private final Time time;
  private final long capacity;

  /** Each write of an object makes several copies of it. */
  private final long maxObject;

  private long counted = -1;
  private long grownSince;
  private long countedAt;
  private long pauseNanos;

  StateCapacity(Time time, long heap) {
    this.time = time;
    this.capacity = Math.max(heap / 8, (long) (SHARE * (heap - WORKING_BYTES)));
    this.maxObject = heap / 32;
  }

  /** One that never refuses on virtual time, where a run must follow from its seed. */
  static StateCapacity of(Time time) {
    return new StateCapacity(
        time, time instanceof VirtualTime ? Long.MAX_VALUE / 4 : Runtime.getRuntime().maxMemory());
  }

  /**
   * Refuses the changes of one named scope if there is no room for them.
   *
   * @param whole all scopes, with the changes
   * @param scalesDown whether they do nothing else; that adds a spec to a service's history
   */
  void requireRoom(State whole, String scope, List<Change> changes, boolean scalesDown) {
    long growth = 0;
    for (Change change : changes) {
      long before = Footprint.of(change.before());
      long after = Footprint.of(change.after());
      if (after > before && after > (scalesDown ? 2 : 1) * maxObject) {
        throw tooLarge(after);
      }
      growth += after + ofTasks(change.after()) - before - ofTasks(change.before());
    }
    if (growth > 0) {
      admit(whole, scope, growth, scalesDown);
    }
  }

  private synchronized void admit(State whole, String scope, long growth, boolean scalesDown) {
    long total = counted + grownSince + growth;
    boolean mayCount = time.nanoTime() - countedAt >= pauseNanos;
    if (counted < 0 || grownSince > capacity / RECOUNT_AFTER || (total > capacity && mayCount)) {
      total = count(whole);
      counted = Math.max(0, total - growth);
      grownSince = 0;
    }
    boolean fits =
        total <= capacity
            || (scalesDown && total <= MAX_FOR_SCALING_DOWN * capacity)
            || (total <= MAX_FOR_SMALL * capacity && of(whole.in(scope)) <= capacity / SMALL);
    if (!fits) {
      throw HeapGuard.full();
    }
    grownSince += growth;
  }

  private long count(State whole) {
    long begun = time.nanoTime();
    long total = 0;
    for (Scope scope : whole.scopes()) {
      total += SCOPE_BYTES + of(whole.in(scope.name()));
    }
    countedAt = time.nanoTime();
    pauseNanos = RECOUNT_PAUSE * Math.max(0, countedAt - begun - SHORT_COUNT_NANOS);
    return total;
  }

  private static long of(State scope) {
    long bytes = scope.recordBytes() + (long) RECORD_BYTES * scope.recordCount();
    for (List<? extends StoreObject> objects :
        List.of(scope.services(), scope.networks(), scope.secrets(), scope.configs())) {
      for (StoreObject object : objects) {
        bytes += Footprint.of(object) + ofTasks(object);
      }
    }
    return bytes;
  }

  /** The tasks that a service asks for; a job's completed ones stay as long as their run. */
  private static long ofTasks(@Nullable StoreObject object) {
    if (!(object instanceof Service service) || service.isRemoved()) {
      return 0;
    }
    long tasks = 0;
    if (service.spec().mode() instanceof ServiceMode.Replicated replicated) {
      tasks = replicated.replicas();
    } else if (service.spec().mode() instanceof ServiceMode.ReplicatedJob job) {
      tasks = (long) job.totalCompletions() * keptRuns(service);
    }
    return tasks * Footprint.TASK_BYTES;
  }

  /** Runs by a schedule come without a request, so they count in advance. */
  private static int keptRuns(Service service) {
    JobPolicy policy = service.spec().job();
    if (policy != null && policy.schedule() != null) {
      return policy.keepRuns() == 0 ? JobPolicy.DEFAULT_KEEP : policy.keepRuns();
    }
    return service.job() == null ? 1 : Math.max(1, service.job().runs().size());
  }

  private ConflictException tooLarge(long bytes) {
    return new ConflictException(
        "the manager's memory is too small for an object of "
            + (bytes >> 10)
            + " KiB, a service's earlier specs and runs included; it takes "
            + (maxObject >> 10)
            + " KiB. Move large values into configs, or have the operator give the managers a"
            + " larger heap");
  }
}
