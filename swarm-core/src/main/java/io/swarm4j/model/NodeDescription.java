package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.Placement.Platform;
import io.swarm4j.model.internal.ImageSupport;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The properties that a node reports about itself to the managers, such as its platform and
 * resources.
 *
 * @param hostname the host name of the node
 * @param platform the operating system and processor architecture
 * @param resources the total resources of the node
 * @param engineVersion the version of the node's runtime
 * @param engineLabels the labels of the node's runtime, which constraints match as {@code
 *     engine.labels.<key>}
 * @param plugins the runtime's plug-ins, or an empty list if the node reported none
 * @param trust the fingerprints and expiry of the node's certificates, or null in a swarm without
 *     certificates
 * @param stuckRemovals the leftovers of tasks that the node has so far failed to remove
 * @param trouble a description of any other problem of the runtime, or an empty string if there is
 *     none. An example is a Docker Engine that does not respond to signal requests
 * @param featureLevel the highest {@link FeatureLevel} that the node supports
 * @param relay the relay through which other machines reach the node's tasks, or null if the node
 *     has no relay
 * @param images the images that the node can run, or null if the node did not report them
 * @param hostSubnets the subnets that the host's routes and engine networks use outside the swarm.
 *     New swarm networks avoid these subnets
 * @param declared the encoded specs of the workers that the node's application declares. They are
 *     encoded because they may need a higher feature level than the swarm has
 * @param dataPathAddress the address to which other nodes send overlay packets and probes of that
 *     path. If it is empty, they use the address in the node's status and send no probes
 * @param ownRanges the addresses of the host and the subnets of its engine's bridges, which tasks
 *     of named scopes must not reach
 * @param reservedPorts the ports on which the node itself listens, which services under the
 *     restricted profile cannot publish
 */
@RecordBuilder
public record NodeDescription(
    String hostname,
    Platform platform,
    Resources resources,
    String engineVersion,
    Map<String, String> engineLabels,
    List<Plugin> plugins,
    @Nullable Trust trust,
    List<StuckRemoval> stuckRemovals,
    String trouble,
    int featureLevel,
    @Nullable Relay relay,
    @Nullable Images images,
    List<Subnet> hostSubnets,
    List<Payload> declared,
    String dataPathAddress,
    List<Subnet> ownRanges,
    List<Integer> reservedPorts)
    implements NodeDescriptionBuilder.With {

  /** The empty description of a node that has not reported its properties yet. */
  public static final NodeDescription UNKNOWN =
      new NodeDescription("", new Platform("", ""), Resources.NONE, "", Map.of(), List.of());

  /**
   * Creates the description of a node that has no certificates and no problems, and supports only
   * the first feature level.
   *
   * @param hostname the host name of the node
   * @param platform the operating system and processor architecture
   * @param resources the total resources of the node
   * @param engineVersion the version of the node's runtime
   * @param engineLabels the labels of the node's runtime, which constraints match as {@code
   *     engine.labels.<key>}
   * @param plugins the runtime's plug-ins, or an empty list if the node reported none
   */
  public NodeDescription(
      String hostname,
      Platform platform,
      Resources resources,
      String engineVersion,
      Map<String, String> engineLabels,
      List<Plugin> plugins) {
    this(
        hostname,
        platform,
        resources,
        engineVersion,
        engineLabels,
        plugins,
        null,
        List.of(),
        "",
        FeatureLevel.FIRST,
        null,
        null,
        List.of(),
        List.of(),
        "",
        List.of(),
        List.of());
  }

  /**
   * Creates a node description. Null strings and collections are treated as empty, and a feature
   * level below {@link FeatureLevel#FIRST} is raised to that level.
   *
   * @param hostname the host name of the node
   * @param platform the operating system and processor architecture
   * @param resources the total resources of the node
   * @param engineVersion the version of the node's runtime
   * @param engineLabels the labels of the node's runtime, which constraints match as {@code
   *     engine.labels.<key>}
   * @param plugins the runtime's plug-ins, or an empty list if the node reported none
   * @param trust the fingerprints and expiry of the node's certificates, or null in a swarm without
   *     certificates
   * @param stuckRemovals the leftovers of tasks that the node has so far failed to remove
   * @param trouble a description of any other problem of the runtime, or an empty string if there
   *     is none
   * @param featureLevel the highest {@link FeatureLevel} that the node supports
   * @param relay the relay through which other machines reach the node's tasks, or null if the node
   *     has no relay
   * @param images the images that the node can run, or null if the node did not report them
   * @param hostSubnets the subnets that the host's routes and engine networks use outside the swarm
   * @param declared the encoded specs of the workers that the node's application declares
   * @param dataPathAddress the address to which other nodes send overlay packets and probes of that
   *     path
   * @param ownRanges the addresses of the host and the subnets of its engine's bridges, which tasks
   *     of named scopes must not reach
   * @param reservedPorts the ports on which the node itself listens, which services under the
   *     restricted profile cannot publish
   * @since 0.4.0
   */
  public NodeDescription {
    reservedPorts = Copies.list(reservedPorts);
    hostname = Copies.or(hostname, "");
    platform = Copies.or(platform, new Platform("", ""));
    resources = Copies.or(resources, Resources.NONE);
    engineVersion = Copies.or(engineVersion, "");
    engineLabels = Copies.map(engineLabels);
    plugins = Copies.list(plugins);
    declared = Copies.list(declared);
    stuckRemovals = Copies.list(stuckRemovals);
    hostSubnets = Copies.list(hostSubnets);
    ownRanges = Copies.list(ownRanges);
    dataPathAddress = Copies.or(dataPathAddress, "");
    trouble = Copies.or(trouble, "");
    featureLevel = Math.max(featureLevel, FeatureLevel.FIRST);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof NodeDescription that
            && Objects.equals(hostname, that.hostname)
            && Objects.equals(platform, that.platform)
            && Objects.equals(resources, that.resources)
            && Objects.equals(engineVersion, that.engineVersion)
            && Objects.equals(engineLabels, that.engineLabels)
            && Objects.equals(plugins, that.plugins)
            && Objects.equals(trust, that.trust)
            && Objects.equals(stuckRemovals, that.stuckRemovals)
            && Objects.equals(trouble, that.trouble)
            && featureLevel == that.featureLevel
            && Objects.equals(relay, that.relay)
            && Objects.equals(images, that.images)
            && Objects.equals(hostSubnets, that.hostSubnets)
            && Objects.equals(declared, that.declared)
            && Objects.equals(dataPathAddress, that.dataPathAddress)
            && Objects.equals(ownRanges, that.ownRanges)
            && Objects.equals(reservedPorts, that.reservedPorts));
  }

  /**
   * The images that a node can run. The scheduler places a new task on a node that has registered
   * the task's image. It falls back to nodes that can pull images only if no node that the
   * service's placement allows has registered the image.
   *
   * @param registered the image names under which Java code or programs are registered on the node
   * @param pulls whether the node can pull other images, as a container engine can
   * @since 0.3.0
   */
  public record Images(List<String> registered, boolean pulls) {
    /**
     * Creates the image list of a node. The names are normalized to {@code name:tag} and sorted,
     * and duplicates are removed.
     *
     * @param registered the image names under which Java code or programs are registered on the
     *     node
     * @param pulls whether the node can pull other images, as a container engine can
     */
    public Images {
      registered =
          Copies.list(registered).stream()
              .map(ImageSupport::normalized)
              .distinct()
              .sorted()
              .toList();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Images that
          && registered.equals(that.registered)
          && pulls == that.pulls;
    }

    @Override
    public int hashCode() {
      return 31 * registered.hashCode() + Boolean.hashCode(pulls);
    }
  }

  /**
   * A plug-in of a node's runtime.
   *
   * @param type the type of the plug-in, such as {@code Volume}
   * @param name the name of the plug-in, such as {@code local}
   */
  public record Plugin(String type, String name) {}

  /**
   * A summary of the certificates that a node uses.
   *
   * @param root the fingerprint of the root certificate that the node trusts
   * @param issuer the fingerprint of the key that signed the node's certificate
   * @param expires the time at which the node's certificate expires
   */
  public record Trust(String root, String issuer, Instant expires) {}

  /**
   * The relay through which other machines connect to a node's tasks. A relay is needed when tasks
   * have loopback addresses, which other machines cannot reach directly.
   *
   * @param address the address of the relay, as {@code host:port}
   * @param machine an identifier of the node's machine. Nodes with the same identifier share a
   *     loopback network
   * @since 0.2.0
   */
  public record Relay(String address, String machine) {}
}
