package io.swarm4j.internal.admission;

import static io.swarm4j.model.internal.QuotaAmounts.ofTask;
import static io.swarm4j.model.internal.QuotaAmounts.product;
import static io.swarm4j.model.internal.QuotaAmounts.sum;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.Hold;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota.Resource;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.Service.SpecRevision;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.QuotaAmounts;
import io.swarm4j.model.internal.ReleaseLabels;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.queue.RequestTable;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Computes how much of a scope's quota a set of objects uses. The usage includes tasks that the
 * swarm may start without a further request, namely scheduled job runs and the tasks of an
 * automatic rollback.
 */
public final class QuotaUsage {
  private final State state;
  private final Eligibility eligibility;
  private final Map<Resource, Long> amounts = new EnumMap<>(Resource.class);
  private final Set<String> volumeNames = new HashSet<>();

  /**
   * The number of volumes that each service needs for its templated mounts, by service name. A
   * mount whose source contains a template placeholder counts as one volume for each slot.
   */
  private final Map<String, Long> slotVolumes = new HashMap<>();

  /**
   * The names of the jobs that service updates are currently waiting for, in lower case. An update
   * policy can require jobs to run before any task is replaced.
   */
  private final Set<String> expectedJobs = new HashSet<>();

  QuotaUsage(State whole, Collection<StoreObject> objects, Eligibility eligibility) {
    this.eligibility = eligibility;
    this.state = whole;
    for (StoreObject object : objects) {
      if (object instanceof Service service && !service.isRemoved()) {
        expectJobsOf(service);
      }
    }
    for (StoreObject object : objects) {
      switch (object) {
        case Service service when !service.isRemoved() -> add(service);
        case Network _ -> add(Resource.NETWORKS, 1);
        case Secret _ -> add(Resource.SECRETS, 1);
        case Config _ -> add(Resource.CONFIGS, 1);
        case Cluster _,
            Node _,
            Scope _,
            Service _,
            StoredRecord _,
            Task _,
            UsageAccount _,
            Volume _ -> {}
      }
    }
    Map<String, Set<String>> stored = new HashMap<>();
    for (StoreObject object : objects) {
      if (object instanceof Volume volume) {
        volume.claims().stream()
            .map(Volume.Claim::service)
            .filter(slotVolumes::containsKey)
            .findFirst()
            .filter(_ -> !volumeNames.contains(volume.name()))
            .map(service -> stored.computeIfAbsent(service, _ -> new HashSet<>()))
            .orElse(volumeNames)
            .add(volume.name());
      }
    }
    add(Resource.VOLUMES, volumeNames.size());
    slotVolumes.forEach((service, wanted) ->
        add(Resource.VOLUMES, Math.max(wanted, stored.getOrDefault(service, Set.of()).size())));
  }

  public long of(Resource resource) {
    return amounts.getOrDefault(resource, 0L);
  }

  private void add(Resource resource, long amount) {
    amounts.merge(resource, amount, QuotaAmounts::sum);
  }

  private void expectJobsOf(Service service) {
    Hold hold = service.hold();
    if (hold != null && hold.stage() == Hold.Stage.JOBS) {
      service.spec().effectiveUpdate().before().stream()
          .flatMap(name -> ReleaseLabels.jobNames(service.spec(), name).stream())
          .forEach(name -> expectedJobs.add(name.toLowerCase(Locale.ROOT)));
    }
  }

  private void add(Service service) {
    ServiceSpec spec = service.spec();
    boolean expected = expectedJobs.contains(service.name().toLowerCase(Locale.ROOT));
    long tasks =
        Math.max(
            tasks(state, eligibility, service), expected ? slots(state, eligibility, spec) : 0);
    Hold hold = service.hold();
    ServiceSpec stable = hold == null ? null : service.specAt(hold.stableVersion());
    List<ServiceSpec> running =
        state.tasksOf(service.id()).stream()
            .filter(task -> task.isDesiredAlive() && !task.state().isTerminal())
            .map(task -> Objects.requireNonNullElse(service.specAt(task.specVersion()), spec))
            .toList();
    ServiceSpec wayBack = rollbackTarget(service, running);
    for (Resource resource : QuotaAmounts.OF_TASKS) {
      long wanted = product(tasks, ofTask(spec, resource));
      long present =
          running.stream()
              .map(each -> ofTask(each, resource))
              .sorted(Comparator.reverseOrder())
              // Counts no more running tasks than the service should have. Any further tasks are
              // about to stop.
              .limit(tasks)
              .reduce(0L, QuotaAmounts::sum);
      long back =
          wayBack == null
              ? 0
              : product(slots(state, eligibility, wayBack), ofTask(wayBack, resource));
      // While an update waits for jobs, canaries or approval, the quota must also cover the
      // previous spec. All tasks except the canaries still run that spec, and aborting the update
      // returns to it.
      if (stable != null) {
        long slots = Math.max(slots(state, eligibility, spec), slots(state, eligibility, stable));
        long canaries =
            product(Math.max(0, canaries(state, eligibility, service) - 1), ofTask(spec, resource));
        back = Math.max(back, sum(product(slots, ofTask(stable, resource)), canaries));
      }
      add(resource, Math.max(wanted, Math.max(present, back)));
    }
    add(Resource.SERVICES, 1);
    add(Resource.PORTS, Math.max(ports(spec), wayBack == null ? 0 : ports(wayBack)));
    for (Mount mount : spec.task().container().mounts()) {
      String source = mount.type() == Mount.MountType.VOLUME ? mount.source() : null;
      if (source != null && source.contains("{{")) {
        slotVolumes.merge(service.name(), slots(state, eligibility, spec), Long::sum);
      } else if (source != null) {
        volumeNames.add(source);
      }
    }
  }

  private static int ports(ServiceSpec spec) {
    return spec.endpoint().ports().size();
  }

  /**
   * Returns the spec that the service would automatically roll back to if its current update
   * failed. Returns null if no automatic rollback can happen.
   */
  private static @Nullable ServiceSpec rollbackTarget(Service service, List<ServiceSpec> running) {
    ServiceSpec now = service.spec();
    ServiceSpec good = service.previousSpec();
    boolean open =
        ServiceWrites.wayBack(service) != null
            // The update may be stored but not started yet. In that case it has no status, but
            // tasks of an earlier spec are still running.
            || (service.updateStatus() == null
                && running.stream().anyMatch(each -> !each.task().equals(now.task())));
    if (good == null
        || !open
        || now.effectiveUpdate().failureAction() != UpdatePolicy.FailureAction.ROLLBACK) {
      return null;
    }
    ServiceSpec begun =
        service.history().stream()
            .filter(revision -> revision.version() > service.previousVersion())
            .min(Comparator.comparingLong(SpecRevision::version))
            .map(SpecRevision::spec)
            .orElse(now);
    return begun.mode().equals(now.mode()) ? good : good.withMode(now.mode());
  }

  /**
   * Returns the number of tasks that are charged to the quota for a service. For a job, this covers
   * all runs that may be active at the same time. For other services, it covers the replicas and
   * all but one of the extra tasks that an update or rollback runs beside them.
   */
  static long tasks(State whole, Eligibility eligibility, Service service) {
    ServiceSpec spec = service.spec();
    long slots = slots(whole, eligibility, spec);
    if (spec.mode().isJob()) {
      return product(slots, runs(service));
    }
    // Adds the extra tasks that run during an update or rollback. One extra task is not counted, so
    // that a scope that has reached its quota can still update a service without downtime.
    long extra =
        Math.max(extra(spec.effectiveUpdate(), slots), extra(spec.effectiveRollback(), slots));
    return slots + Math.max(0, Math.max(extra, canaries(whole, eligibility, service)) - 1);
  }

  private static long canaries(State whole, Eligibility eligibility, Service service) {
    ServiceSpec spec = service.spec();
    return service.hold() == null
        ? 0
        : spec.effectiveUpdate().canariesOf((int) slots(whole, eligibility, spec));
  }

  private static long extra(UpdatePolicy policy, long slots) {
    if (policy.order() != UpdatePolicy.UpdateOrder.START_FIRST) {
      return 0;
    }
    return policy.parallelism() == 0 ? slots : Math.min(slots, policy.parallelism());
  }

  private static long slots(State whole, Eligibility eligibility, ServiceSpec spec) {
    return switch (spec.mode()) {
      case ServiceMode.Replicated replicated -> replicated.replicas();
      case ServiceMode.ReplicatedJob job -> Math.min(job.maxConcurrent(), job.totalCompletions());
      case ServiceMode.Global _, ServiceMode.GlobalJob _ ->
          Math.max(
              1, whole.nodes().stream().filter(node -> eligibility.allows(spec, node)).count());
    };
  }

  /**
   * Returns how many simultaneous runs of a job count against the quota. The count covers the
   * active runs, and the runs that the swarm may start on its own because of a schedule or a
   * change.
   */
  private static long runs(Service job) {
    JobPolicy policy = job.spec().effectiveJob();
    JobStatus status = job.job();
    long active = status == null ? 0 : status.active().size();
    if (policy.schedule() != null) {
      return Math.max(active, Math.max(1, policy.concurrentRuns()));
    }
    boolean begins = status == null || status.specVersion() != job.specVersion();
    return policy.runsAtOnce() && begins ? Math.max(active, 1) : active;
  }

  /**
   * Returns how many tasks a service can have at once, including those of the runs that its
   * enqueued requests will start.
   */
  static long tasksWithRequests(State whole, Eligibility eligibility, Service service) {
    long requests = RequestTable.queueOf(whole, service).size();
    long runs = Math.min(requests, Math.max(1, service.spec().effectiveJob().concurrentRuns()));
    return Math.max(
        tasks(whole, eligibility, service),
        runs == 0 ? 0 : product(runs, slots(whole, eligibility, service.spec())));
  }
}
