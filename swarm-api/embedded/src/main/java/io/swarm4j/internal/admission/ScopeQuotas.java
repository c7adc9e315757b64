package io.swarm4j.internal.admission;

import static io.swarm4j.model.internal.QuotaAmounts.name;
import static io.swarm4j.model.internal.QuotaAmounts.ofTask;
import static io.swarm4j.model.internal.QuotaAmounts.text;

import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Id;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota.Resource;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.queue.CallTickets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a request that would raise a scope's usage of a resource above its quota. A request that
 * does not increase the usage is always accepted.
 *
 * <p>The check considers all changes of the request together, and reads only the affected scope and
 * the nodes. For resources that tasks consume, the check merely reports the problem early, and the
 * scheduler enforces the quota. An instance checks one scope, on the thread that runs the request.
 */
public final class ScopeQuotas {
  private final State state;
  private final Eligibility eligibility;
  private final Scope scope;
  private final List<Change> changes;
  private final Check check = Check.of("quota");

  private ScopeQuotas(State state, Scope scope, List<Change> changes, Eligibility eligibility) {
    this.state = state;
    this.scope = scope;
    this.changes = changes;
    this.eligibility = eligibility;
  }

  /**
   * Checks the changes of a request against the quota of each affected scope.
   *
   * @param whole the state of all scopes, with or without the changes applied
   */
  public static void check(State whole, List<Change> changes, Eligibility eligibility) {
    Map<String, List<Change>> byScope = new LinkedHashMap<>();
    for (Change change : changes) {
      StoreObject object = change.latest();
      // Groups the changes by tenant scope for the quota check. Objects of the default scope belong
      // to no tenant and are left out. So are the application's records, because RecordLimits
      // checks their limits.
      if (!object.scope().isEmpty()
          && !(object instanceof StoredRecord)
          && !CallTickets.awaitsPlaceOfRequest(change)) {
        byScope.computeIfAbsent(object.scope(), _ -> new ArrayList<>()).add(change);
      }
    }
    for (Map.Entry<String, List<Change>> own : byScope.entrySet()) {
      Scope scope = whole.scopeNamed(own.getKey());
      if (scope != null && !scope.quota().limits().isEmpty()) {
        new ScopeQuotas(whole, scope, own.getValue(), eligibility).check();
      }
    }
  }

  /** Returns the current usage of a scope, as the check of a request would count it. */
  public static QuotaUsage usage(State whole, Scope scope, Eligibility eligibility) {
    return new QuotaUsage(
        whole,
        new ScopeQuotas(whole, scope, List.of(), eligibility).members(Change::after, true),
        eligibility);
  }

  private void check() {
    for (Change change : changes) {
      if (change.after() instanceof Service service && !service.isRemoved()) {
        requireCountable((Service) change.before(), service);
      }
    }
    Map<Resource, Long> limits = scope.quota().limits();
    boolean withVolumes = limits.containsKey(Resource.VOLUMES);
    QuotaUsage after = new QuotaUsage(state, members(Change::after, withVolumes), eligibility);
    if (limits.entrySet().stream().anyMatch(most -> after.of(most.getKey()) > most.getValue())) {
      QuotaUsage before = new QuotaUsage(state, members(Change::before, withVolumes), eligibility);
      limits.forEach(
          (resource, most) -> checkLimit(resource, most, before.of(resource), after.of(resource)));
    }
    QuotaFaults.orThrow(check);
  }

  private void checkLimit(Resource resource, long most, long before, long after) {
    check.that(
        after <= most || after <= before,
        name(resource),
        text(resource, after),
        "at most "
            + text(resource, most)
            + ", the quota of scope "
            + scope.name()
            + "; it has "
            + text(resource, before)
            + ", and the request adds "
            + text(resource, after - before));
  }

  /**
   * Rejects a service that does not bound its usage of a resource for which the scope has a quota.
   * An example is a service without a memory limit in a scope with a memory quota. An existing
   * service that already lacked the bound is accepted as long as its number of tasks does not grow.
   */
  private void requireCountable(@Nullable Service before, Service after) {
    boolean grows =
        before == null
            || QuotaUsage.tasks(state, eligibility, after)
                > QuotaUsage.tasks(state, eligibility, before);
    for (Resource resource : List.of(Resource.CPU, Resource.MEMORY, Resource.TASKS)) {
      String lack = missingBound(after.spec(), resource);
      boolean hadIt = before != null && missingBound(before.spec(), resource) != null;
      if (scope.quota().limit(resource).isPresent() && lack != null && (grows || !hadIt)) {
        check.that(
            false,
            Fault.Code.MISSING,
            name(resource),
            "",
            lack
                + " for service "
                + after.name()
                + ", because scope "
                + scope.name()
                + " has a quota of "
                + text(resource, scope.quota().limit(resource).getAsLong()));
      }
    }
  }

  private static @Nullable String missingBound(ServiceSpec spec, Resource resource) {
    JobSchedule schedule = spec.effectiveJob().schedule();
    if (schedule != null && schedule.concurrency() == JobSchedule.Concurrency.ALLOW) {
      return "a schedule whose runs do not overlap";
    }
    return ofTask(spec, resource) == 0 ? "a " + name(resource) + " limit" : null;
  }

  /**
   * Returns the services, networks, secrets, configs and volumes of the scope, as they are before
   * or after the changes that are being checked.
   *
   * @param side {@code Change::before} or {@code Change::after}
   * @param withVolumes whether to include the volumes, of which removed stacks may have left many
   */
  private Collection<StoreObject> members(
      Function<Change, @Nullable StoreObject> side, boolean withVolumes) {
    State own = state.in(scope.name());
    Map<Id, StoreObject> members = new LinkedHashMap<>();
    Stream.of(
            own.services(),
            own.networks(),
            own.secrets(),
            own.configs(),
            withVolumes ? own.volumes() : List.<StoreObject>of())
        .flatMap(List::stream)
        .forEach(object -> members.put(object.id(), object));
    changes.forEach(change -> members.compute(change.id(), (_, _) -> side.apply(change)));
    return members.values();
  }
}
