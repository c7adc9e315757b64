package io.swarm4j.internal.admission;

import io.swarm4j.model.Hold;
import io.swarm4j.model.Id;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Node;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.UpdatePolicy.FailureAction;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.QuotaAmounts;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.VersionedNames;
import io.swarm4j.store.internal.queue.QueuedRequest;
import io.swarm4j.store.internal.queue.RequestTable;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Estimates how many bytes the secret and config files of a service's tasks take on the nodes,
 * where each task has its own copy. The estimate also includes the largest possible output of
 * templates. This class is thread-safe.
 */
final class TaskCopies {
  /** The minimum size that is counted for a file, because a file in memory occupies whole pages. */
  private static final int PAGE = 4096;

  /**
   * Identifies the contents of a task's files.
   *
   * @param specVersion the version of the service spec that the task runs
   * @param inPlace the versions of the secrets and configs that the task has
   */
  private record Content(long specVersion, List<PayloadVersion> inPlace) {}

  private record Key(Id service, long specVersion, List<Id> payloads, boolean hasRequests) {}

  private record Expansion(
      WeakReference<ServiceSpec> spec,
      List<WeakReference<VersionedPayload>> files,
      List<WeakReference<JobRun>> runs,
      long bytes) {
    boolean isObsolete() {
      return spec.refersTo(null) || files.stream().anyMatch(file -> file.refersTo(null));
    }
  }

  /**
   * Caches the number of bytes that templates add to a task, because that number is expensive to
   * compute.
   */
  private final Map<Key, Expansion> expansions = new ConcurrentHashMap<>();

  private final Eligibility eligibility;

  TaskCopies(Eligibility eligibility) {
    this.eligibility = eligibility;
  }

  /**
   * Estimates how many bytes the nodes need for the secrets, configs and expanded templates of a
   * service's tasks. The estimate covers the existing tasks and the tasks that are still to be
   * created. A task that has not terminated counts with its own size or the size of its
   * replacement, whichever is larger.
   */
  long of(State whole, Service service) {
    State own = whole.in(service.scope());
    Map<Content, Long> known = new HashMap<>();
    List<Long> held =
        whole.tasksOf(service.id()).stream()
            .filter(task -> holdsFiles(whole, task))
            .map(task ->
                known.computeIfAbsent(contentOf(task), content -> ofTask(own, service, content)))
            .sorted(Comparator.reverseOrder())
            .toList();
    long wanted =
        service.isRemoved()
            ? 0
            : Math.max(1, QuotaUsage.tasksWithRequests(whole, eligibility, service));
    long next =
        versionsToCome(service)
            .map(version -> ofTask(own, service, new Content(version, List.of())))
            .reduce(0, Math::max);
    long total = QuotaAmounts.product(Math.max(0, wanted - held.size()), next);
    for (int i = 0; i < held.size(); i++) {
      total = QuotaAmounts.sum(total, Math.max(held.get(i), i < wanted ? next : 0));
    }
    return total;
  }

  /**
   * Returns the versions of the service's spec from which the swarm may start tasks without any
   * further action by a user. These are the current version, the version that keeps running while
   * an update is on hold, and the version to which a failed update would be rolled back
   * automatically.
   */
  private static LongStream versionsToCome(Service service) {
    Hold hold = service.hold();
    boolean rollsBack =
        ServiceWrites.wayBack(service) != null
            && service.spec().effectiveUpdate().failureAction() == FailureAction.ROLLBACK;
    long now = service.specVersion();
    return LongStream.of(
            now,
            hold == null ? now : hold.stableVersion(),
            rollsBack ? service.previousVersion() : now)
        .distinct();
  }

  private static boolean holdsFiles(State whole, Task task) {
    Node node = task.nodeId() == null ? null : whole.node(task.nodeId());
    return node != null && task.holdsNode() && node.status().state() != Node.NodeState.DOWN;
  }

  private static Content contentOf(Task task) {
    ContainerStatus container = task.status().container();
    return new Content(task.specVersion(), container == null ? List.of() : container.payloads());
  }

  private long ofTask(State own, Service service, Content content) {
    ServiceSpec spec =
        Objects.requireNonNullElse(service.specAt(content.specVersion()), service.spec());
    long bytes = 0;
    List<Map.Entry<PayloadReference, VersionedPayload>> files = new ArrayList<>();
    for (PayloadReference reference : spec.task().container().payloads()) {
      VersionedPayload payload = payload(own, reference, content.inPlace());
      if (payload != null) {
        bytes += Math.max(PAGE, payload.data().size());
        files.add(Map.entry(reference, payload));
      }
    }
    List<Id> ids = files.stream().map(file -> ((StoreObject) file.getValue()).id()).toList();
    return bytes
        + ofTemplates(
            new Key(
                service.id(),
                content.specVersion(),
                ids,
                RequestTable.queueOf(own, service).size() > 0),
            spec,
            runsWithTasks(service),
            files);
  }

  /**
   * Returns the version of a secret or config that a task has received. If the task has reported no
   * version, or that version has been deleted, returns the version that a new task would receive.
   */
  private static @Nullable VersionedPayload payload(
      State own, PayloadReference reference, List<PayloadVersion> inPlace) {
    PayloadVersion had =
        inPlace.stream()
            .filter(reference::follows)
            .max(Comparator.comparingInt(PayloadVersion::version))
            .orElse(null);
    VersionedPayload stored = null;
    if (had != null) {
      String name = had.name() + "@" + had.version();
      stored = had.secret() ? VersionedNames.secret(own, name) : VersionedNames.config(own, name);
    }
    return stored != null ? stored : VersionedNames.payload(own, reference);
  }

  private long ofTemplates(
      Key key,
      ServiceSpec spec,
      List<JobRun> runs,
      List<Map.Entry<PayloadReference, VersionedPayload>> files) {
    Expansion known = expansions.get(key);
    if (known != null && known.spec().refersTo(spec) && areSame(known.runs(), runs)) {
      return known.bytes();
    }
    List<Map<String, String>> variables = new ArrayList<>();
    variables.add(JobVariables.of(spec, null));
    runs.forEach(run -> variables.add(JobVariables.of(spec, run)));
    if (key.hasRequests()) {
      variables.add(longestArguments(spec.effectiveJob()));
    }
    OptionalLong bytes = TemplateSizes.growth(spec, variables, files);
    if (bytes.isPresent()) {
      expansions.values().removeIf(Expansion::isObsolete);
      expansions.put(
          key,
          new Expansion(
              new WeakReference<>(spec),
              files.stream().map(file -> new WeakReference<>(file.getValue())).toList(),
              runs.stream().map(WeakReference::new).toList(),
              bytes.getAsLong()));
    }
    return bytes.orElse(0);
  }

  /** Returns values that no enqueued request exceeds, because its run starts without this check. */
  private static Map<String, String> longestArguments(JobPolicy policy) {
    String longest = "x".repeat(QueuedRequest.MAX_PARAMETER_BYTES);
    Map<String, String> values = new HashMap<>(policy.parameters());
    values.replaceAll((_, usual) -> usual.length() > longest.length() ? usual : longest);
    policy.required().forEach(name -> values.put(name, longest));
    return values;
  }

  /**
   * Returns whether the cached job runs in {@code known} are the same objects as {@code runs}.
   * Comparing run numbers would not be enough. If a request to start a run is rejected, the next
   * run gets the same number.
   */
  private static boolean areSame(List<WeakReference<JobRun>> known, List<JobRun> runs) {
    return known.size() == runs.size()
        && IntStream.range(0, runs.size()).allMatch(i -> known.get(i).refersTo(runs.get(i)));
  }

  /**
   * Returns the runs of a job for which tasks may still be created. These include all active runs.
   * For a global job, they also include the latest run even if it has finished, because that run
   * starts a task on every node that joins later.
   */
  private static List<JobRun> runsWithTasks(Service service) {
    JobStatus job = service.job();
    boolean global = service.spec().mode() instanceof ServiceMode.GlobalJob;
    return job == null
        ? List.of()
        : job.runs().stream()
            .filter(run -> run.isActive() || (global && run.iteration() == job.iteration()))
            .toList();
  }
}
