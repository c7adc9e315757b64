package io.swarm4j.internal.runtime;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.Admission;
import io.swarm4j.ImageResolver;
import io.swarm4j.NodeOptions;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.Workers;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.event.AuditTrail;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.internal.dataplane.LoopbackLease;
import io.swarm4j.orchestrator.internal.Capacity;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.stream.AccessPolicy;
import io.swarm4j.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The options of a swarm, as set on its builder. */
@RecordBuilder
public record SwarmOptions(
    String name,
    List<NodeOptions> nodes,
    JvmImages images,
    @Nullable RuntimeFactory runtime,
    Map<String, RuntimeFactory> runtimeOf,
    List<RuntimeFactory> addedRuntimes,
    Time time,
    ClusterSpec cluster,
    PlacementOptions placement,
    @Nullable Path dataDirectory,
    boolean queueInMemory,
    boolean network,
    boolean localhost,
    boolean faults,
    @Nullable Subnet block,
    Duration startTimeout,
    AccessPolicy access,
    AuditTrail audit,
    ImageResolver registry,
    List<Admission> admission,
    ImageBuilders builders) {

  public SwarmOptions {
    nodes = List.copyOf(nodes);
    admission = List.copyOf(admission);
    runtimeOf = Map.copyOf(runtimeOf);
    addedRuntimes = List.copyOf(addedRuntimes);
  }

  /** Returns a builder with the default options: no nodes, no network and no data directory. */
  public static SwarmOptionsBuilder named(String name, Time time) {
    return SwarmOptionsBuilder.builder()
        .name(name)
        .nodes(List.of())
        .images(JvmImages.NONE)
        .runtimeOf(Map.of())
        .addedRuntimes(List.of())
        .admission(List.of())
        .builders(new ImageBuilders())
        .time(time)
        .cluster(ClusterSpec.DEFAULT)
        .placement(PlacementOptions.DEFAULT)
        .startTimeout(Duration.ofSeconds(30))
        .access(AccessPolicy.OPEN)
        .audit(new AuditTrail(time.now()))
        .registry(ImageResolver.NONE);
  }

  /** Returns the host names of the initial managers, which share the swarm's log. */
  public List<String> managers() {
    return nodes.stream()
        .filter(node -> node.role() == NodeRole.MANAGER)
        .map(NodeOptions::name)
        .toList();
  }

  /** Returns the limit that this JVM's heap puts on the swarm's services. */
  public Capacity capacity() {
    boolean hasJavaTasks =
        runtime == null || runtime instanceof Workers || !addedRuntimes.isEmpty();
    return nodes.isEmpty() ? Capacity.ofNode(time) : Capacity.ofEmbedded(time, hasJavaTasks);
  }

  /** Returns the factories that run containers on an engine for several nodes. */
  public List<ContainerRuntimes> containers() {
    return Stream.concat(addedRuntimes.stream(), new TreeMap<>(runtimeOf).values().stream())
        .filter(ContainerRuntimes.class::isInstance)
        .map(ContainerRuntimes.class::cast)
        .toList();
  }

  /** Checks whether the swarm runs the containers of {@code docker()}. */
  public boolean usesDocker() {
    return containers().stream().anyMatch(ContainerRuntimes::isForApplications);
  }

  /**
   * Checks whether all tasks are containers of {@code docker()}. The engine's networks then carry
   * all traffic between tasks.
   */
  public boolean usesOnlyDocker() {
    return usesDocker()
        && runtime == null
        && images.names().isEmpty()
        && containers().size() == addedRuntimes.size() + runtimeOf.size();
  }

  /** Returns the losses of the swarm's containers, of which a swarm without containers has none. */
  public Losses losses() {
    return containers().stream().findFirst().map(ContainerRuntimes::losses).orElse(Losses.NONE);
  }

  /**
   * Returns whether each task can have its own loopback address. With containers, all tasks share
   * 127.0.0.1, so that the ports of a container need neither privileges nor a free number.
   */
  public boolean leasesAddresses() {
    return LoopbackLease.isSupported() && containers().isEmpty();
  }

  /** Returns the factory for a node's runtime, or null if the node runs its tasks in this JVM. */
  public @Nullable RuntimeFactory runtimeFor(NodeOptions node) {
    return runtimeOf.getOrDefault(node.name(), runtime);
  }
}
