package io.swarm4j.node.internal.networkstate;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Config;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Endpoint;
import io.swarm4j.model.Hold;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.ManagerStatus;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.Service.SpecRevision;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.ServiceSpecBuilder;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskHealth;
import io.swarm4j.model.TaskSpecBuilder;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.store.internal.ScopePolicies;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reduces stored objects to the fields that data planes need. The result has no commands, no
 * environment variables, and no user labels except those that a host name template refers to.
 * Fields that can change without affecting traffic are also removed, so that such changes cause no
 * messages.
 */
final class NetworkStateProjection {
  /** The prefixes of the labels that data planes read. */
  private static final List<String> LABELS =
      List.of("swarm4j.lb.", "swarm4j.dns.", NetworkLookup.ROUTER_LABEL);

  private static final ManagerStatus LEADER = new ManagerStatus(true, true, "");

  private static final ContainerSpec NO_PROGRAM = ContainerSpec.of("none");

  /**
   * The single status for all task states before {@code STARTING}, which data planes do not need to
   * distinguish.
   */
  private static final TaskStatus PREPARING = TaskStatus.of(TaskState.ASSIGNED, Instant.EPOCH, "");

  private NetworkStateProjection() {}

  /** Returns a copy of the object that has only the fields that data planes need. */
  static StoreObject of(StoreObject object) {
    return switch (object) {
      case Task task -> task(task);
      case Service service -> service(service);
      case Node node -> node(node);
      case Network network -> network.withMeta(Meta.NEW.in(network.scope()));
      case Cluster cluster -> cluster(cluster);
      case Scope scope ->
          new Scope(
              scope.id(),
              Meta.NEW,
              scope.name(),
              ScopeQuota.NONE,
              0,
              null,
              List.of(),
              ScopePolicies.onlyPrefixes(scope.policy()),
              0,
              false);
      case Config _, Secret _, StoredRecord _, UsageAccount _, Volume _ ->
          throw new IllegalArgumentException("no data plane needs " + object.id());
    };
  }

  private static Cluster cluster(Cluster cluster) {
    ClusterSpec spec =
        ClusterSpec.DEFAULT
            .withDataPathPort(cluster.spec().dataPathPort())
            .withScopePolicy(ScopePolicies.onlyPrefixes(cluster.spec().scopePolicy()));
    return new Cluster(cluster.id(), Meta.NEW, spec)
        .withOverlayKeys(cluster.overlayKeys())
        .withFeatureLevel(cluster.featureLevel());
  }

  private static Node node(Node node) {
    NodeStatus status = node.status();
    return new Node(
        node.id(),
        Meta.NEW,
        NodeSpec.of(NodeRole.WORKER),
        withNotices(description(node.description()), node),
        new NodeStatus(state(node), "", status.address(), Instant.EPOCH),
        NodeRole.WORKER,
        node.manager() != null && node.manager().leader() ? LEADER : null,
        node.attachments().stream().sorted(Comparator.comparing(Attachment::network)).toList(),
        null);
  }

  /**
   * Returns the state of a node to send to the data planes. A worker whose state is {@code UNKNOWN}
   * is reported as {@code READY}.
   *
   * <p>After an election, a worker is {@code UNKNOWN} until it reaches the new leader, but it still
   * carries traffic. Reporting that state would send each worker two updates about every other
   * worker after each election.
   */
  private static Node.NodeState state(Node node) {
    boolean awaited =
        node.status().state() == Node.NodeState.UNKNOWN
            && node.role() == NodeRole.WORKER
            && !CrashNotice.isAwaited(node);
    return awaited ? Node.NodeState.READY : node.status().state();
  }

  /** Tells the kernel's data planes that the leader waits for a node. */
  private static NodeDescription withNotices(NodeDescription shown, Node node) {
    if (CrashNotice.isAwaited(node)) {
      return CrashNotice.add(shown);
    }
    return RestartNotice.isAway(node) && !shown.dataPathAddress().isEmpty()
        ? RestartNotice.add(shown, RestartNotice.MAX_WAIT)
        : shown;
  }

  private static NodeDescription description(NodeDescription told) {
    NodeDescription name =
        NodeDescription.UNKNOWN
            .withHostname(told.hostname())
            .withPlatform(told.platform())
            .withDataPathAddress(told.dataPathAddress())
            .withOwnRanges(told.ownRanges());
    NodeDescription.Relay relay = told.relay();
    return relay == null ? name : name.withRelay(relay);
  }

  private static Service service(Service service) {
    return new Service(
        service.id(),
        Meta.NEW.in(service.scope()),
        spec(service.spec()),
        service.specVersion(),
        service.history().stream()
            .map(each -> new SpecRevision(each.version(), spec(each.spec())))
            .toList(),
        0,
        service.isRemoved() ? Endpoint.NONE : service.endpoint(),
        null,
        null,
        service.removed(),
        List.of(),
        0,
        false,
        hold(service.hold()),
        service.canarySlots(),
        0,
        null);
  }

  private static @Nullable Hold hold(@Nullable Hold hold) {
    return hold == null
        ? null
        : new Hold(
            Hold.Stage.READY,
            Instant.EPOCH,
            hold.stableVersion(),
            hold.version(),
            Map.of(),
            List.of(),
            false);
  }

  private static ServiceSpec spec(ServiceSpec spec) {
    Map<String, String> labels = new TreeMap<>(spec.labels());
    String hostname = spec.task().container().hostname();
    labels
        .keySet()
        .removeIf(key -> !isNamedIn(hostname, key) && LABELS.stream().noneMatch(key::startsWith));
    ServiceSpecBuilder shown = ServiceSpecBuilder.builder();
    Integer share = spec.effectiveUpdate().canaryShare();
    if (share != null) {
      shown.update(UpdatePolicy.DEFAULT.withCanaryShare(share));
    }
    return shown
        .name(spec.name())
        .labels(labels)
        .task(
            TaskSpecBuilder.builder()
                .container(container(spec.task().container()))
                .networks(spec.task().networks())
                .build())
        .endpoint(spec.endpoint())
        .build();
  }

  private static boolean isNamedIn(@Nullable String template, String label) {
    return template != null && template.contains("Labels") && template.contains(label);
  }

  private static ContainerSpec container(ContainerSpec told) {
    ContainerSpec ports = NO_PROGRAM.withExposedPorts(told.exposedPorts());
    String hostname = told.hostname();
    ContainerSpec named = hostname == null ? ports : ports.withHostname(hostname);
    ContainerSpec.DnsConfig dns = told.dns();
    return dns == null ? named : named.withDns(dns);
  }

  private static Task task(Task task) {
    return new Task(
        task.id(),
        Meta.NEW.in(task.scope()),
        task.serviceId(),
        task.specVersion(),
        task.slot(),
        task.nodeId(),
        task.desiredState(),
        status(task.status()),
        task.attachments(),
        List.of(),
        0,
        0,
        null);
  }

  private static TaskStatus status(TaskStatus status) {
    if (status.state().isBefore(TaskState.STARTING)) {
      return PREPARING;
    }
    ContainerStatus container = status.container();
    boolean ready = status.health() == null || status.health().ready();
    return new TaskStatus(
        status.state(),
        Instant.EPOCH,
        "",
        "",
        status.reason() instanceof Reason.NodeLost lost ? lost : null,
        container == null
            ? null
            : new ContainerStatus("", 0, null, container.exposedPorts(), container.address()),
        ready ? null : TaskHealth.STARTING,
        Set.of(),
        null);
  }
}
