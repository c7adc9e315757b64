package io.swarm4j.node.internal.config;

import io.swarm4j.Admission;
import io.swarm4j.ImageResolver;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.internal.runtime.ImageBuilders;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.security.CertificateIssuer;
import io.swarm4j.stream.AccessPolicy;
import io.swarm4j.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The settings of a node, as configured on its builder. */
public record NodeSettings(
    Path directory,
    String hostname,
    NodeAddresses addresses,
    RuntimeFactory runtime,
    Map<String, String> engineLabels,
    ClusterSpec cluster,
    PlacementOptions placement,
    boolean publishOnLocalhost,
    boolean publishOnIpv6,
    @Nullable CertificateIssuer externalAuthority,
    AccessPolicy access,
    List<Admission> admission,
    ImageResolver imageResolver,
    Duration electionTimeout,
    Time time,
    List<Integer> reservedPorts,
    @Nullable Path fenceCommand,
    ImageBuilders builders) {

  public NodeSettings {
    engineLabels = Map.copyOf(engineLabels);
    admission = List.copyOf(admission);
  }

  public HostPort listen() {
    return addresses.listener();
  }

  public @Nullable String dataAddress() {
    return addresses.dataAddress();
  }

  /**
   * Returns a copy with the given addresses, and with the given cluster settings for a swarm that
   * this node creates.
   */
  public NodeSettings with(NodeAddresses others, ClusterSpec begun) {
    return new NodeSettings(
        directory,
        hostname,
        others,
        runtime,
        engineLabels,
        begun,
        placement,
        publishOnLocalhost,
        publishOnIpv6,
        externalAuthority,
        access,
        admission,
        imageResolver,
        electionTimeout,
        time,
        reservedPorts,
        fenceCommand,
        builders);
  }
}
