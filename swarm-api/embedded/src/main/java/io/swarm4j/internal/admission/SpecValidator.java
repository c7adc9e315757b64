package io.swarm4j.internal.admission;

import io.swarm4j.internal.runtime.NetworkSurroundings;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.Drain;
import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.Mount;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.Service;
import io.swarm4j.model.Service.SpecRevision;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.model.internal.NodeLabels;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.dns.MemberNames;
import io.swarm4j.network.internal.endpoint.ServiceBalancing;
import io.swarm4j.network.internal.ports.PortConflicts;
import io.swarm4j.orchestrator.internal.DependencyCycle;
import io.swarm4j.scheduler.ClusterVolumes;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.Demand;
import io.swarm4j.store.internal.VersionedNames;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates service and network specs against the swarm's state. It checks, for example, that names
 * and ports are free and that referenced objects exist. The specs' constructors have already
 * validated the individual fields.
 *
 * <p>All faults of a spec are collected and reported together, before anything is stored. These
 * checks are the first step of the {@link AdmissionChain}, and are repeated for a spec that an
 * admission hook has changed.
 *
 * <p>An instance holds the state and the specs of a single request, and is confined to the thread
 * that runs the request. That thread is normally the control loop, so the checks must not block.
 */
public final class SpecValidator {
  private final State state;

  /** The services from which no cycle can be reached, as far as this request has checked them. */
  private final Set<String> acyclic = new HashSet<>();

  private final Function<ContainerSpec, List<Fault>> unanswerable;
  private final TemplateCheck templates;
  private final Map<String, ServiceSpec> together = new HashMap<>();
  private boolean clusterVolumes;
  private Eligibility eligibility = Eligibility.CONSTRAINTS;

  /**
   * Creates a validator for the given state.
   *
   * @param unanswerable checks the health probes of a container spec, and returns a validation
   *     error for each probe that no node can execute
   * @param together the services that are created or changed in the same request and may refer to
   *     each other
   */
  public SpecValidator(
      State state,
      Function<ContainerSpec, List<Fault>> unanswerable,
      Collection<ServiceSpec> together) {
    this.state = state;
    this.unanswerable = unanswerable;
    this.templates = new TemplateCheck(state);
    together.forEach(spec -> this.together.put(key(spec.name()), spec));
  }

  /**
   * Makes this validator accept mounts of cluster volumes, unless {@code volumes} is {@code
   * ClusterVolumes.NONE}. The application uses {@code volumes} to tell the scheduler where its
   * cluster volumes are located. Returns this validator.
   */
  public SpecValidator withClusterVolumes(ClusterVolumes volumes) {
    clusterVolumes = !ClusterVolumes.NONE.equals(volumes);
    return this;
  }

  /** Sets the rule by which quotas count the nodes of a global service. Returns this validator. */
  public SpecValidator withEligibility(Eligibility rule) {
    eligibility = rule;
    return this;
  }

  /**
   * Validates the spec of a new service, and throws if the service cannot be created.
   *
   * @return the spec to store, including any changes made by admission hooks
   */
  public ServiceSpec newService(ServiceSpec wanted) {
    ServiceSpec spec = AdmissionRun.admitted(state, null, wanted);
    WorkerCheck.requireAllowedChange(null, spec);
    Service taken = state.serviceNamed(spec.name());
    if (taken != null) {
      throw new ConflictException(
          ConflictException.Kind.EXISTS,
          "name conflicts with an existing object: service " + taken.name() + " already exists");
    }
    QuotaFaults.orThrow(references(spec, null, null));
    return spec;
  }

  /**
   * Validates a new spec for an existing service, and throws if the change is not allowed.
   *
   * @return the spec to store, including any changes made by admission hooks
   */
  public ServiceSpec changedService(Service service, ServiceSpec wanted) {
    ServiceSpec spec = AdmissionRun.admitted(state, service, wanted);
    requireChangeable(service, spec);
    // The deployment of a stack logs the warnings of all its services itself.
    if (together.isEmpty()) {

      ReferenceWarnings.logNewSettings(state, service.spec(), spec);
    }
    return spec;
  }

  /** Validates a new or changed service that the request has already written to the state. */
  void storedService(@Nullable Service before, Service after) {
    if (before == null) {
      WorkerCheck.requireAllowedChange(null, after.spec());
      QuotaFaults.orThrow(references(after.spec(), after.id(), null));
    } else {
      requireChangeable(before, after.spec());
    }
  }

  private void requireChangeable(Service service, ServiceSpec spec) {
    WorkerCheck.requireAllowedChange(service.spec(), spec);
    Check check =
        references(spec, service.id(), service.spec())
            .that(
                spec.name().equals(service.name()),
                Fault.Code.UNSUPPORTED,
                "name",
                spec.name(),
                service.name() + ": renaming services is not supported")
            .that(
                spec.mode().getClass() == service.spec().mode().getClass(),
                Fault.Code.UNSUPPORTED,
                "mode",
                spec.mode(),
                service.spec().mode().getClass().getSimpleName()
                    + ": service mode change is not allowed");
    QuotaFaults.orThrow(check);
  }

  /**
   * Validates the service spec of a singleton, shard or job that an application declares in code,
   * and throws if the spec is invalid.
   *
   * @param present the existing service, which the spec updates or replaces; null if there is none
   */
  public void declaredService(@Nullable Service present, ServiceSpec spec) {
    QuotaFaults.orThrow(
        references(
            spec, present == null ? null : present.id(), present == null ? null : present.spec()));
  }

  private Check references(
      ServiceSpec spec, @Nullable ServiceId self, @Nullable ServiceSpec before) {
    SpecLimits.check(spec, before);
    Check check = Check.of("ServiceSpec");
    TaskSpec task = spec.task();
    for (int i = 0; i < task.networks().size(); i++) {
      network(spec, task.networks().get(i), "task.networks[" + i + "]", check);
    }
    payloads(task.container(), check);
    unanswerable
        .apply(task.container())
        .forEach(fault -> check.addAll(List.of(fault.under("task.container"))));
    check.addAll(templates.faults(spec, before));
    JobSchedule schedule = spec.effectiveJob().schedule();
    if (schedule != null) {
      check.addAll(CronCalendar.faults(schedule));
    }
    check.addAll(PortConflicts.check(state, spec, self, other -> together.get(key(other.name()))));
    labels(spec, ServiceBalancing::of, check);
    labels(spec, MemberNames::of, check);
    labels(spec, MovePolicy::of, check);
    String routes = spec.labels().getOrDefault(NetworkLookup.ROUTER_LABEL, "false");
    check.that(
        routes.equals("true") || routes.equals("false"),
        "labels." + NetworkLookup.ROUTER_LABEL,
        routes,
        "true or false");
    LabelCheck.service(check, spec, storedSpecs(self, before));
    FenceCheck.check(check, spec);
    dependencies(spec, check);
    ReleaseCheck.check(check, spec, before, this::specNamed, together.isEmpty());
    size(spec, before, check);
    mounts(spec, before, check);
    new QuotaCheck(state, together.values(), eligibility).check(check, spec, before);
    return check;
  }

  private List<ServiceSpec> storedSpecs(@Nullable ServiceId self, @Nullable ServiceSpec before) {
    Service service = self == null || before == null ? null : state.service(self);
    Stream<ServiceSpec> earlier =
        service == null ? Stream.empty() : service.history().stream().map(SpecRevision::spec);
    return Stream.concat(Stream.ofNullable(before), earlier).toList();
  }

  /**
   * Checks the number of replicas against the swarm's limit, which guards against typing errors. A
   * service that already exceeds the limit may keep its size.
   */
  private void size(ServiceSpec spec, @Nullable ServiceSpec before, Check check) {
    int limit = state.cluster().spec().replicaLimit();
    int wanted = wanted(spec);
    check.that(
        wanted <= limit || (before != null && wanted <= wanted(before)),
        "mode.replicas",
        wanted,
        "at most " + limit + ", the swarm's replicaLimit; raise the limit if you need more");
  }

  /**
   * Rejects mounts of cluster (CSI) volumes unless such volumes are configured, because no node
   * could mount them. A mount that the stored spec already has is accepted.
   */
  private void mounts(ServiceSpec spec, @Nullable ServiceSpec before, Check check) {
    List<Mount> mounts = spec.task().container().mounts();
    for (int i = 0; i < mounts.size() && !clusterVolumes; i++) {
      Mount mount = mounts.get(i);
      check.that(
          mount.type() != Mount.MountType.CLUSTER
              || (before != null && before.task().container().mounts().contains(mount)),
          Fault.Code.UNSUPPORTED,
          "task.container.mounts[" + i + "].type",
          "cluster",
          "volume: cluster (CSI) volumes are not supported; use a named volume, or a volume driver for shared storage");
    }
  }

  static int wanted(ServiceSpec spec) {
    return Demand.concurrentTasks(spec, 0);
  }

  private static void labels(ServiceSpec spec, Consumer<Map<String, String>> reader, Check check) {
    try {
      reader.accept(spec.labels());
    } catch (InvalidSpecException bad) {
      for (Fault fault : bad.faults()) {
        String label = fault.path().substring("ServiceSpec.".length());
        check.that(false, fault.code(), label, fault.value(), fault.accepted());
      }
    }
  }

  private void payloads(ContainerSpec container, Check check) {
    for (PayloadReference reference : container.payloads()) {
      String kind = reference.isSecret() ? "secret" : "config";
      check.that(
          VersionedNames.payload(state, reference) != null,
          Fault.Code.UNKNOWN_REFERENCE,
          "task.container." + kind + "s",
          reference.target(),
          "an existing " + kind + "; create it first");
    }
  }

  /**
   * Validates the values of the node labels that the swarm interprets, and returns the labels
   * unchanged.
   */
  public static Map<String, String> nodeLabels(Map<String, String> labels) {
    NodeLabels.check(labels);
    Drain.timeout(labels);
    return labels;
  }

  /**
   * Validates the template of a templated secret or config, as far as that is possible without
   * knowing the service that uses it.
   */
  public static void payload(VersionedPayload payload) {
    if (payload.templated()) {
      Check check = Check.of(payload.which().secret() ? "SecretSpec" : "ConfigSpec");
      check.addAll(TemplateCheck.read(payload).faults("data")).orThrow();
    }
  }

  /** Checks that all dependencies of a service exist and do not form a cycle. */
  private void dependencies(ServiceSpec spec, Check check) {
    List<Dependency> dependencies = spec.task().dependsOn();
    if (dependencies.isEmpty()) {
      return;
    }
    if (!spec.equals(together.get(key(spec.name())))) {
      acyclic.clear(); // An admission hook may have changed the dependencies.
    }
    Map<String, List<String>> waits = reachable(spec);
    for (int i = 0; i < dependencies.size(); i++) {
      String wanted = dependencies.get(i).service();
      check.that(
          waits.containsKey(key(wanted)),
          Fault.Code.UNKNOWN_REFERENCE,
          "task.dependsOn[" + i + "]",
          wanted,
          "an existing service; create it first");
    }
    List<String> cycle = DependencyCycle.from(key(spec.name()), waits, new HashSet<>());
    if (cycle.isEmpty() && spec.equals(together.get(key(spec.name())))) {
      acyclic.addAll(waits.keySet());
    }
    check.that(
        cycle.isEmpty(),
        Fault.Code.CONTRADICTION,
        "task.dependsOn",
        String.join(" -> ", cycle),
        "dependencies without a cycle; remove one of these dependencies");
  }

  /**
   * Returns the dependency graph that is reachable from a service, as a map from each lower-case
   * service name to the names of its direct dependencies.
   */
  private Map<String, List<String>> reachable(ServiceSpec spec) {
    Map<String, List<String>> waits = new HashMap<>(Map.of(key(spec.name()), dependenciesOf(spec)));
    Deque<String> open = new ArrayDeque<>(dependenciesOf(spec));
    while (!open.isEmpty()) {
      String name = open.remove();
      if (!waits.containsKey(name)) {
        ServiceSpec other = specNamed(name);
        if (other != null) {
          List<String> next = acyclic.contains(name) ? List.of() : dependenciesOf(other);
          waits.put(name, next);
          open.addAll(next);
        }
      }
    }
    return waits;
  }

  /**
   * Returns the spec of the named service, preferring a spec written by the same request. Returns
   * null if there is no such service.
   */
  private @Nullable ServiceSpec specNamed(String name) {
    Service stored = state.serviceNamed(name);
    return together.getOrDefault(key(name), stored == null ? null : stored.spec());
  }

  private static List<String> dependenciesOf(ServiceSpec spec) {
    return spec.task().dependsOn().stream()
        .map(Dependency::service)
        .map(SpecValidator::key)
        .toList();
  }

  private static String key(String serviceName) {
    return serviceName.toLowerCase(Locale.ROOT);
  }

  private void network(ServiceSpec spec, NetworkAttachmentSpec wish, String path, Check check) {
    Network network = NetworkLookup.find(state, wish.network());
    check.that(
        network != null,
        Fault.Code.UNKNOWN_REFERENCE,
        path,
        wish.network(),
        "an existing network; create it first");
    if (network == null) {
      return;
    }
    check.that(
        !network.spec().ingress(),
        Fault.Code.CONTRADICTION,
        path,
        wish.network(),
        "another network: Service cannot be explicitly attached to the ingress network \""
            + network.name()
            + "\"");
    Ip address = wish.address();
    if (address != null) {
      boolean single = spec.mode() instanceof ServiceMode.Replicated mode && mode.replicas() <= 1;
      check
          .that(
              single,
              Fault.Code.CONTRADICTION,
              path + ".address",
              address,
              "no fixed address on a service with more than one task")
          .that(
              pools(network).stream().anyMatch(pool -> pool.subnet().contains(address)),
              path + ".address",
              address,
              "an address inside "
                  + pools(network).stream().map(pool -> pool.subnet().toString()).toList());
    }
  }

  /**
   * Returns the address pools that are allocated to a network, or the requested pools if none are
   * allocated yet.
   */
  public static List<NetworkSpec.IpPool> pools(Network network) {
    return network.pools().isEmpty() ? network.spec().pools() : network.pools();
  }

  /**
   * Validates the spec of a new network, and throws if the network cannot be created.
   *
   * @param surroundings the constraints of the hosts and data planes
   */
  public static void newNetwork(State state, NetworkSpec spec, NetworkSurroundings surroundings) {
    LabelCheck.network(spec.labels());
    Network taken = state.networkNamed(spec.name());
    if (taken != null) {
      throw new ConflictException(
          ConflictException.Kind.EXISTS, "network with name " + taken.name() + " already exists");
    }
    network(state, spec, null, surroundings);
  }

  /**
   * Validates a network that the current request has already written to the state. The network is
   * not treated as conflicting with its own stored copy.
   */
  static void storedNetwork(State state, Network network, NetworkSurroundings surroundings) {
    network(state, network.spec(), network.id(), surroundings);
  }

  private static void network(
      State state, NetworkSpec spec, @Nullable NetworkId self, NetworkSurroundings surroundings) {
    Check check = Check.of("NetworkSpec");
    Network ingress = NetworkLookup.ingress(state);
    check.that(
        !spec.ingress() || ingress == null || ingress.id().equals(self),
        Fault.Code.IN_USE,
        "ingress",
        true,
        "false: ingress network ("
            + (ingress == null ? "" : ingress.id())
            + ") is already present");
    check.that(
        !spec.ingress() || state.confinedTo().isEmpty(),
        Fault.Code.UNSUPPORTED,
        "ingress",
        true,
        "false, because only the operator of the swarm can create the ingress network");
    check.addAll(surroundings.check(state, spec, self));
    check.orThrow();
  }
}
