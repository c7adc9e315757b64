package io.swarm4j.internal.admission;

import io.swarm4j.Admission;
import io.swarm4j.model.Check;
import io.swarm4j.model.Id;
import io.swarm4j.model.Network;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota.Resource;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.model.internal.Amounts;
import io.swarm4j.model.internal.QuotaAmounts;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.EntrySize;
import io.swarm4j.store.internal.Footprint;
import io.swarm4j.store.internal.ScopePolicies;
import io.swarm4j.store.internal.queue.CallTickets;
import io.swarm4j.store.internal.queue.QueuedRequest;
import io.swarm4j.store.internal.queue.RequestTable;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a request that would exceed its scope's budget of stored bytes or the capacity of the
 * manager's heap.
 *
 * <p>The budget also covers the copies of secrets and configs that nodes keep for tasks, and the
 * maximum output of templates. This class is thread-safe.
 */
public final class StoredBytes {
  /**
   * The default limit on the bytes that managers store for one tenant. It applies if the swarm uses
   * the restricted admission profile and the tenant's quota sets no limit on stored bytes.
   */
  private static final long DEFAULT_BUDGET = 16L << 20;

  /** The bytes that are counted for each record in addition to its value. */
  private static final int RECORD_OVERHEAD = 256;

  private static final int MIN_CACHED = 8192;

  private record Size(WeakReference<StoreObject> object, long bytes) {}

  /** The feature level from which new scopes have a default budget. */
  private final int firstBudgetLevel;

  private final HeapGuard heap;
  private final StateCapacity capacity;
  private final TaskCopies taskCopies;

  /**
   * Caches the encoded sizes of large objects, so that they are not encoded again for every
   * request.
   */
  private final Map<Id, Size> sizes = new ConcurrentHashMap<>();

  StoredBytes(
      int firstBudgetLevel, HeapGuard heap, StateCapacity capacity, Eligibility eligibility) {
    this.taskCopies = new TaskCopies(eligibility);
    this.firstBudgetLevel = firstBudgetLevel;
    this.heap = heap;
    this.capacity = capacity;
  }

  /**
   * Returns the feature level from which the hooks give new scopes a default budget. The default
   * profile gives none to the scopes that a program has created before that profile existed.
   */
  static int firstBudgetLevel(List<Admission> hooks) {
    return hooks.stream()
        .flatMap(hook ->
            hook instanceof RestrictedProfile profile
                ? Stream.of(profile.origin())
                : Stream.empty())
        .mapToInt(origin -> origin == RestrictedProfile.Origin.CHOSEN ? ScopePolicies.LEVEL : 13)
        .min()
        .orElse(Integer.MAX_VALUE);
  }

  /**
   * Checks the changes of a request against the storage limits of each affected scope.
   *
   * @param whole the state of all scopes, with the changes applied
   */
  void check(State whole, List<Change> changes) {
    Map<String, List<Change>> byScope = new LinkedHashMap<>();
    for (Change change : changes) {
      if (isCounted(change.latest()) && !isAlwaysAllowed(change)) {
        // A new request can replace the record of a blocked one, which is kept under another name.
        boolean enqueues = RequestTable.isRequest(change.after());
        byScope
            .computeIfAbsent(change.latest().scope(), _ -> new ArrayList<>())
            .add(enqueues ? new Change(null, change.after()) : change);
      }
    }
    byScope.forEach((name, own) -> check(whole, name, own));
  }

  private void check(State whole, String name, List<Change> own) {
    if (own.stream().allMatch(change -> change.after() == null)) {
      return;
    }
    List<Change> growing = own.stream().filter(change -> !scalesDown(change)).toList();
    boolean onlyScalesDown = growing.stream().allMatch(change -> change.after() == null);
    Scope scope = name.isEmpty() ? null : whole.scopeNamed(name);
    if (!onlyScalesDown) {
      if (scope != null) {
        check(whole, scope, growing);
      }
      heap.requireRoom(
          name,
          () -> growing.stream().mapToLong(each -> size(each.after()) - size(each.before())).sum(),
          () -> heapBytes(whole));
    }
    if (scope != null) {
      capacity.requireRoom(whole, name, own, onlyScalesDown);
    }
  }

  /** Estimates the heap that the specs, secrets, configs and records of all scopes take. */
  private static long heapBytes(State whole) {
    long bytes = recordBytes(whole.in(Scope.DEFAULT));
    for (Scope scope : whole.scopes()) {
      bytes += recordBytes(whole.in(scope.name()));
    }
    for (List<? extends StoreObject> objects :
        List.of(whole.services(), whole.networks(), whole.secrets(), whole.configs())) {
      bytes += objects.stream().mapToLong(Footprint::of).sum();
    }
    return bytes;
  }

  private static long recordBytes(State scope) {
    RequestTable requests = RequestTable.of(scope, scope.confinedTo());
    return scope.recordBytes()
        + requests.bytes()
        + (long) RECORD_OVERHEAD * (scope.recordCount() + requests.count());
  }

  private static boolean scalesDown(Change change) {
    return change.before() instanceof Service was
        && change.after() instanceof Service now
        && RestrictedProfile.onlyShrinks(was.spec(), now.spec());
  }

  private static boolean isCounted(StoreObject object) {
    return object instanceof Service
        || object instanceof VersionedPayload
        || object instanceof Network
        || RequestTable.isRequest(object)
        || (object instanceof StoredRecord record && !record.isReserved());
  }

  /**
   * Returns whether a change is exempt from the storage limits. A tenant that has reached its limit
   * must still be able to remove services, cancel job runs, change its enqueued requests, and
   * promote or abort a service update that is on hold.
   */
  private static boolean isAlwaysAllowed(Change change) {
    if (change.after() instanceof StoredRecord request && RequestTable.isRequest(request)) {
      return !QueuedRequest.isNew(request);
    }
    if (change.before() instanceof StoredRecord was && change.after() instanceof StoredRecord now) {
      return now.value().size() == was.value().size();
    }
    if (!(change.before() instanceof Service was && change.after() instanceof Service now)) {
      return false;
    }
    boolean aborts =
        was.hold() != null
            && now.hold() == null
            && was.stable().spec().task().equals(now.spec().task());
    return now.isRemoved()
        || aborts
        || (was.specVersion() == now.specVersion() && iteration(was) == iteration(now));
  }

  private static int iteration(Service service) {
    return service.job() == null ? 0 : service.job().iteration();
  }

  private void check(State whole, Scope scope, List<Change> changes) {
    long budget = budget(scope);
    if (budget < 0) {
      return;
    }
    long growth = 0;
    for (Change change : changes) {
      growth += size(change.after()) + copies(whole, change.after());
      growth -= size(change.before()) + copies(whole, change.before());
    }
    if (growth <= 0) {
      return;
    }
    Usage usage = usage(whole, scope);
    long stored = usage.stored();
    long copies = usage.copies();
    long total = usage.total();
    QuotaFaults.orThrow(
        Check.of("quota")
            .that(
                total <= budget || total - exemptBytes(whole, changes) <= budget,
                "stored-bytes",
                Amounts.bytes(total),
                "at most "
                    + Amounts.bytes(budget)
                    + ", the budget of scope "
                    + scope.name()
                    + "; specs with their history, runs, enqueued requests, secrets, configs and records would take "
                    + Amounts.bytes(stored)
                    + ", and the copies of secrets and configs for tasks, with the longest text that their"
                    + " templates can yield, "
                    + Amounts.bytes(copies)
                    + "; remove or shorten some, wait until earlier tasks have ended, or ask for a larger"
                    + " quota"));
  }

  /**
   * Returns the bytes of the enqueued requests of the jobs that the changes update or run. A full
   * queue must not prevent the update that lets it drain. Changes that add a record or a request
   * get no such allowance.
   */
  private long exemptBytes(State whole, List<Change> changes) {
    long bytes = 0;
    for (Change change : changes) {
      if (change.after() instanceof StoredRecord) {
        return 0;
      } else if (change.after() instanceof Service job && job.spec().mode().isJob()) {
        for (StoredRecord request : RequestTable.kindOf(job.name()).all(whole.in(job.scope()))) {
          bytes += size(request);
        }
      }
    }
    return bytes;
  }

  /** Returns the number of bytes that a scope may store, or -1 if there is no limit. */
  public long budget(Scope scope) {
    boolean hasDefault = scope.featureLevel() >= firstBudgetLevel;
    return scope.quota().limit(Resource.STORED_BYTES).orElse(hasDefault ? DEFAULT_BUDGET : -1);
  }

  /** The bytes that managers store for a scope, and those that nodes hold for its tasks. */
  public record Usage(long stored, long copies) {
    public long total() {
      return QuotaAmounts.sum(stored, copies);
    }
  }

  public Usage usage(State whole, Scope scope) {
    State own = whole.in(scope.name());
    long stored = recordBytes(own);
    for (Service service : own.services()) {
      for (StoredRecord ticket : CallTickets.tickets(own, service)) {
        stored += size(ticket);
      }
    }
    long copies = 0;
    for (List<? extends StoreObject> objects :
        List.of(own.services(), own.networks(), own.secrets(), own.configs())) {
      for (StoreObject object : objects) {
        stored += size(object);
        copies = QuotaAmounts.sum(copies, copies(whole, object));
      }
    }
    return new Usage(stored, copies);
  }

  private long size(@Nullable StoreObject object) {
    if (object == null) {
      return 0;
    } else if (object instanceof StoredRecord record) {
      return (long) RECORD_OVERHEAD + record.value().size();
    }
    Size known = sizes.get(object.id());
    if (known != null && known.object().refersTo(object)) {
      return known.bytes();
    }
    long bytes = EntrySize.of(object);
    if (bytes >= MIN_CACHED) {
      sizes.values().removeIf(size -> size.object().refersTo(null));
      sizes.put(object.id(), new Size(new WeakReference<>(object), bytes));
    }
    return bytes;
  }

  private long copies(State whole, @Nullable StoreObject object) {
    return object instanceof Service service ? taskCopies.of(whole, service) : 0;
  }
}
