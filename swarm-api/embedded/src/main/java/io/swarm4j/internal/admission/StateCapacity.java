package io.swarm4j.internal.admission;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.Demand;
import io.swarm4j.store.internal.Footprint;
import io.swarm4j.store.internal.queue.QueuedRequest;
import io.swarm4j.store.internal.queue.RequestTable;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Limits the total size of all tenants' stored objects to a fraction of the heap. The rest of the
 * heap stays free for the copies that requests make, and for the log and its caches.
 *
 * <p>The limit applies to the estimated size of the objects rather than to the current heap usage,
 * so removing an object frees capacity immediately. This class is thread-safe.
 */
final class StateCapacity {
  /** The heap that a manager needs in addition to its state, in bytes. */
  private static final long WORKING_BYTES = 96L << 20;

  private static final double SHARE = 0.6;

  /**
   * A tenant counts as small if its objects take at most {@code 1 / SMALL} of the manager's
   * capacity for stored state. Requests of small tenants are still accepted when that capacity is
   * slightly exceeded.
   */
  private static final int SMALL = 64;

  /**
   * The factor by which the stored state may exceed the manager's capacity for requests from
   * tenants that store little. Requests that scale a service down have an even higher factor.
   */
  private static final double MAX_FOR_SMALL = 1.25;

  private static final double MAX_FOR_SCALING_DOWN = 1.5;

  /**
   * The size of the stored state is measured again after it has grown by {@code 1 / RECOUNT_AFTER}
   * of the manager's capacity.
   */
  private static final int RECOUNT_AFTER = 16;

  /**
   * The factor that limits how often the size of the swarm's state is measured while the state is
   * at its size limit. The pause between two measurements is the duration of the last measurement
   * multiplied by this factor.
   */
  private static final int RECOUNT_PAUSE = 20;

  /**
   * The time that measuring the state's size may take without being throttled. After a slower
   * measurement, the next one is delayed in proportion to the excess time.
   */
  private static final long SHORT_COUNT_NANOS = 2_000_000;

  private static final int RECORD_BYTES = 512;
  private static final int SCOPE_BYTES = 1024;

  private final Time time;
  private final long capacity;

  /**
   * The maximum size of a single object in bytes. The size is limited because each write makes
   * several copies of the object.
   */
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

  /**
   * Returns the capacity for this JVM's heap. Under virtual time the capacity is effectively
   * unlimited, so that a simulation depends only on its seed.
   */
  static StateCapacity of(Time time) {
    return new StateCapacity(
        time, time instanceof VirtualTime ? Long.MAX_VALUE / 4 : Runtime.getRuntime().maxMemory());
  }

  /**
   * Rejects a request's changes to a tenant's objects if this manager lacks the memory to store
   * them.
   *
   * @param whole the state of all tenants, with the changes applied
   * @param scalesDown whether the changes only scale services down. Such changes have a higher
   *     limit. They still enlarge the state, because each adds a spec to the service's history
   */
  void requireRoom(State whole, String scope, List<Change> changes, boolean scalesDown) {
    long growth = 0;
    Map<String, Integer> addedRequests = new HashMap<>();
    for (Change change : changes) {
      long before = Footprint.of(change.before());
      long after = Footprint.of(change.after());
      if (after > before && after > (scalesDown ? 2 : 1) * maxObject) {
        throw tooLarge(after);
      }
      growth +=
          after + ofTasks(whole, change.after(), 0) - before - ofTasks(whole, change.before(), 0);
      if (change.after() instanceof StoredRecord request && RequestTable.isRequest(request)) {
        int added = addedRequests.merge(request.kind(), 1, Integer::sum);
        Service job = whole.in(scope).serviceNamed(RequestTable.jobOf(request));
        growth +=
            QueuedRequest.MAX_ERROR_LENGTH
                + ofTasks(whole, job, added - 1)
                - ofTasks(whole, job, added);
      }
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
    // A failed attempt cannot be refused, so each request reserves the room for its error.
    RequestTable requests = RequestTable.of(scope, scope.confinedTo());
    bytes +=
        requests.bytes()
            + (long) (RECORD_BYTES + QueuedRequest.MAX_ERROR_LENGTH) * requests.count();
    for (List<? extends StoreObject> objects :
        List.of(scope.services(), scope.networks(), scope.secrets(), scope.configs())) {
      for (StoreObject object : objects) {
        bytes += Footprint.of(object) + ofTasks(scope, object, 0);
      }
    }
    return bytes;
  }

  /**
   * Estimates the bytes needed for the tasks of a service, or returns 0 for any other object. A
   * job's completed tasks count for as long as their run is retained, and so do the runs that its
   * enqueued requests will leave behind.
   *
   * @param ignored the number of requests to leave out
   */
  private static long ofTasks(State state, @Nullable StoreObject object, int ignored) {
    if (!(object instanceof Service service) || service.isRemoved()) {
      return 0;
    }
    long tasks = 0;
    switch (service.spec().mode()) {
      case ServiceMode.Replicated replicated -> tasks = replicated.replicas();
      case ServiceMode.ReplicatedJob job -> {
        JobPolicy policy = service.spec().effectiveJob();
        long kept = Demand.keptRuns(service);
        int requests = RequestTable.queueOf(state, service).size() - ignored;
        long most = policy.keepRuns() + 2L * policy.concurrentRuns();
        tasks = job.totalCompletions() * Math.max(kept, Math.min(kept + requests, most));
      }
      case ServiceMode.Global _, ServiceMode.GlobalJob _ -> {}
    }
    return tasks * Footprint.TASK_BYTES;
  }

  private ConflictException tooLarge(long bytes) {
    return new ConflictException(
        "the manager's memory is too small for an object of "
            + (bytes >> 10)
            + " KiB (for a service, this includes its earlier specs and runs); the limit is "
            + (maxObject >> 10)
            + " KiB. Move large values into configs, or have the operator give the managers a"
            + " larger heap");
  }
}
