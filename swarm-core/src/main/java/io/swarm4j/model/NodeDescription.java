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
 * What a node says of itself.
 *
 * @param hostname its host name
 * @param platform operating system and architecture
 * @param resources what it has in all
 * @param engineVersion version of its runtime
 * @param engineLabels labels of its runtime, {@code engine.labels.*}
 * @param plugins plug-ins by type; empty if it did not say
 * @param trust whose word it trusts, and who vouches for it; null in a swarm without certificates
 * @param stuckRemovals what it should have removed and could not yet
 * @param trouble what else its runtime waits for in vain, such as an engine that takes no signals;
 *     empty if all is well
 * @param featureLevel the newest {@link FeatureLevel} that it knows
 * @param relay how other machines reach its tasks; null where they do without, or cannot
 * @param images which images it can run; null if it did not say
 * @param hostSubnets what its host uses beside the swarm: routes, and networks of its engine; new
 *     networks keep clear of them
 * @param declared the specs of the workers that it declares, encoded: they may need a higher
 *     feature level than the swarm has
 * @param dataPathAddress where other nodes send the packets of overlays, and probes of that path;
 *     empty if they send to the address in its status, and it takes no probes
 * @param ownRanges the addresses of its host, and the subnets of its engine's bridges; they are
 *     closed to the tasks of named scopes
 * @param reservedPorts those on which it listens, and that restricted services cannot publish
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

  /** Of a node that has not spoken yet. */
  public static final NodeDescription UNKNOWN =
      new NodeDescription("", new Platform("", ""), Resources.NONE, "", Map.of(), List.of());

  /** Of a node without certificates that is well. */
  public NodeDescription(
      String hostname,
      Platform platform,
      Resources resources,
      String engineVersion,
      Map<String, String> engineLabels,
      List<Plugin> plugins) {
    this(hostname, platform, resources, engineVersion, engineLabels, plugins, null, List.of(), "");
  }

  /** Of a node that knows the first feature level only. */
  public NodeDescription(
      String hostname,
      Platform platform,
      Resources resources,
      String engineVersion,
      Map<String, String> engineLabels,
      List<Plugin> plugins,
      @Nullable Trust trust,
      List<StuckRemoval> stuckRemovals,
      String trouble) {
    this(
        hostname,
        platform,
        resources,
        engineVersion,
        engineLabels,
        plugins,
        trust,
        stuckRemovals,
        trouble,
        FeatureLevel.FIRST);
  }

  /** Of a node that relays nothing. */
  public NodeDescription(
      String hostname,
      Platform platform,
      Resources resources,
      String engineVersion,
      Map<String, String> engineLabels,
      List<Plugin> plugins,
      @Nullable Trust trust,
      List<StuckRemoval> stuckRemovals,
      String trouble,
      int featureLevel) {
    this(
        hostname,
        platform,
        resources,
        engineVersion,
        engineLabels,
        plugins,
        trust,
        stuckRemovals,
        trouble,
        featureLevel,
        null);
  }

  /** Of a node that does not say which images it can run. */
  public NodeDescription(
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
      @Nullable Relay relay) {
    this(
        hostname,
        platform,
        resources,
        engineVersion,
        engineLabels,
        plugins,
        trust,
        stuckRemovals,
        trouble,
        featureLevel,
        relay,
        null,
        List.of(),
        List.of(),
        "",
        List.of());
  }

  /** Of a node that does not tell its ports. */
  public NodeDescription(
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
      List<Subnet> ownRanges) {
    this(
        hostname,
        platform,
        resources,
        engineVersion,
        engineLabels,
        plugins,
        trust,
        stuckRemovals,
        trouble,
        featureLevel,
        relay,
        images,
        hostSubnets,
        declared,
        dataPathAddress,
        ownRanges,
        List.of());
  }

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
   * The images that a node can run. New tasks go to nodes that have registered their image; if no
   * node that their service allows has, to those that pull.
   *
   * @param registered names of Java code or programs, as {@code name:tag}, in order
   * @param pulls whether it can fetch other images, as a container engine does
   */
  public record Images(List<String> registered, boolean pulls) {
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

  /** A plug-in, such as type {@code Volume}, name {@code local}. */
  public record Plugin(String type, String name) {}

  /**
   * How a node is known to others.
   *
   * @param root fingerprint of the root certificate that it trusts
   * @param issuer fingerprint of the key that signed its certificate
   * @param expires when its certificate ends
   */
  public record Trust(String root, String issuer, Instant expires) {}

  /**
   * Where a node takes connections of other machines to its tasks, in a swarm whose tasks have
   * loopback addresses.
   *
   * @param address host and port
   * @param machine tells machines apart: nodes of the same one share its loopback network
   */
  public record Relay(String address, String machine) {}
}
