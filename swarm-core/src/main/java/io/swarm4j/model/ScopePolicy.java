package io.swarm4j.model;

import io.swarm4j.model.MovePolicy.LocalData;
import io.swarm4j.model.internal.NodeAttribute;
import io.swarm4j.model.internal.Prefixes;
import io.swarm4j.model.internal.RecordText;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The operator's rules for the services of tenants, such as the ports and images that they may use.
 *
 * <p>An empty or null component is inherited. The policy of a {@link Scope} inherits from the
 * {@linkplain ClusterSpec#scopePolicy() swarm's policy}, which inherits from the built-in defaults.
 * The restricted admission profile enforces {@code ports}, {@code images}, {@code nodes} and {@code
 * constraints} when a spec is stored. See {@code docs/admission.md} in the manual.
 *
 * @param ports the ports that a service may choose to publish, each a number or a range such as
 *     {@code 8000-8999}
 * @param images the patterns for the images that may run. A pattern is a repository such as {@code
 *     nginx}, a repository with a tag or digest, a prefix such as {@code registry.example.com/*},
 *     or a single asterisk for any image
 * @param nodes the placement constraints that are added to every service
 * @param constraints the keys that a service may use in its own constraints, such as {@code
 *     node.labels.zone}. A trailing asterisk matches any suffix
 * @param localData the default for services that do not set the label {@code
 *     swarm4j.moves.local-data}, or null to inherit it
 * @param awaitsRemovedNodes has no effect. A task always waits for its volume, even if the node
 *     with that volume was removed
 * @param checksImages whether the scope's access to images is checked with their registries, or
 *     null to inherit the setting. If true, managers contact registries on behalf of the scope. The
 *     scope's tasks may then run a private image that a node has pulled for another scope only
 *     after their own pull has succeeded. The default is true for scopes that were created with
 *     version 0.5.0 or later
 * @param allowedPrefixes the private addresses that the scope's tasks may reach with the kernel's
 *     data plane. These add to the prefixes of the swarm's policy and of each node. This component
 *     exists since 0.13.0
 * @param unisolatedBuilds how long a build for the scope may take, or null to inherit the setting.
 *     The default is zero, which forbids builds. This component exists since 0.13.0
 * @since 0.4.0
 */
public record ScopePolicy(
    List<String> ports,
    List<String> images,
    List<Constraint> nodes,
    List<String> constraints,
    @Nullable LocalData localData,
    @Nullable Boolean awaitsRemovedNodes,
    @Nullable Boolean checksImages,
    @SinceLevel(13) List<Subnet> allowedPrefixes,
    @SinceLevel(13) @Nullable Duration unisolatedBuilds) {
  /** The empty policy, which inherits all its settings. */
  public static final ScopePolicy NONE =
      new ScopePolicy(
          List.of(), List.of(), List.of(), List.of(), null, null, null, List.of(), null);

  /**
   * Creates and validates a policy. Null lists are treated as empty.
   *
   * @param ports the ports that a service may choose to publish, each a number or a range such as
   *     {@code 8000-8999}
   * @param images the patterns for the images that may run
   * @param nodes the placement constraints that are added to every service
   * @param constraints the keys that a service may use in its own constraints, such as {@code
   *     node.labels.zone}
   * @param localData the default for services that do not set the label {@code
   *     swarm4j.moves.local-data}, or null to inherit it
   * @param awaitsRemovedNodes has no effect. A task always waits for its volume, even if the node
   *     with that volume was removed
   * @param checksImages whether the scope's access to images is checked with their registries, or
   *     null to inherit the setting
   * @param allowedPrefixes the private addresses that the scope's tasks may reach
   * @param unisolatedBuilds how long a build for the scope may take, or null to inherit the setting
   * @throws InvalidSpecException if a port range, image pattern or constraint key is invalid
   * @since 0.5.0
   */
  public ScopePolicy {
    ports = Copies.list(ports);
    images = Copies.list(images);
    nodes = Copies.list(nodes);
    constraints = Copies.list(constraints);
    allowedPrefixes = Copies.list(allowedPrefixes);
    Check check = Check.of("ScopePolicy").duration(unisolatedBuilds, "unisolatedBuilds");
    for (String range : ports) {
      check.that(isRange(range), "ports", range, "a port, or a range such as 8000-8999");
    }
    for (String image : images) {
      check.that(
          image.matches("\\*|\\w[-\\w.:/@]*(/\\*)?") && !image.contains("//"),
          "images",
          image,
          "an image such as nginx, a path such as registry.example.com/*, or *");
    }
    for (Constraint node : nodes) {
      check.that(node.misnomer().isEmpty(), "nodes", node, node.misnomer());
    }
    for (String key : constraints) {
      check.that(
          key.matches("\\*|(node|engine)\\.(labels\\.[-\\w.]*)?\\*") || NodeAttribute.exists(key),
          "constraints",
          key,
          "a key such as node.labels.zone, node.labels.* or node.role");
    }
    check.orThrow();
  }

  private static boolean isRange(String text) {
    return text.matches("[1-9][0-9]{0,4}(-[1-9][0-9]{0,4})?")
        && first(text) <= last(text)
        && last(text) <= 65535;
  }

  private static int first(String range) {
    return Integer.parseInt(range.split("-", -1)[0]);
  }

  private static int last(String range) {
    return Integer.parseInt(range.substring(range.indexOf('-') + 1));
  }

  /**
   * {@return whether the port lies in one of the ranges in {@link #ports()}} Inherited ranges are
   * not considered.
   *
   * @param port the port number to test
   */
  public boolean hasPort(int port) {
    return ports.stream().anyMatch(range -> first(range) <= port && port <= last(range));
  }

  /**
   * {@return a copy of this policy that allows services to publish the given ports}
   *
   * @param ranges port numbers or ranges, such as {@code 8000-8999}
   * @throws InvalidSpecException if a range is malformed
   */
  public ScopePolicy withPorts(String... ranges) {
    return new ScopePolicy(
        List.of(ranges),
        images,
        nodes,
        constraints,
        localData,
        awaitsRemovedNodes,
        checksImages,
        allowedPrefixes,
        unisolatedBuilds);
  }

  /**
   * {@return a copy of this policy that allows the given images}
   *
   * @param patterns image patterns such as {@code nginx} or {@code registry.example.com/*}
   * @throws InvalidSpecException if a pattern is malformed
   */
  public ScopePolicy withImages(String... patterns) {
    return new ScopePolicy(
        ports,
        List.of(patterns),
        nodes,
        constraints,
        localData,
        awaitsRemovedNodes,
        checksImages,
        allowedPrefixes,
        unisolatedBuilds);
  }

  /**
   * {@return a copy of this policy that adds the given placement constraints to every service}
   *
   * @param expressions constraints such as {@code node.role==worker}
   * @throws InvalidSpecException if a constraint is malformed or has an unknown key
   */
  public ScopePolicy withNodes(String... expressions) {
    return new ScopePolicy(
        ports,
        images,
        Constraint.parseAll(List.of(expressions)),
        constraints,
        localData,
        awaitsRemovedNodes,
        checksImages,
        allowedPrefixes,
        unisolatedBuilds);
  }

  /**
   * {@return a copy of this policy that allows services to use the given keys in their constraints}
   *
   * @param keys node attributes such as {@code node.role} or {@code node.labels.*}
   * @throws InvalidSpecException if a key is not a node attribute or a pattern for node attributes
   */
  public ScopePolicy withConstraints(String... keys) {
    return new ScopePolicy(
        ports,
        images,
        nodes,
        List.of(keys),
        localData,
        awaitsRemovedNodes,
        checksImages,
        allowedPrefixes,
        unisolatedBuilds);
  }

  /**
   * {@return a copy of this policy with the given default for tasks that have a local volume}
   *
   * @param newLocalData whether tasks prefer or require the node of their volume, or null to
   *     inherit the setting
   */
  public ScopePolicy withLocalData(@Nullable LocalData newLocalData) {
    return new ScopePolicy(
        ports,
        images,
        nodes,
        constraints,
        newLocalData,
        awaitsRemovedNodes,
        checksImages,
        allowedPrefixes,
        unisolatedBuilds);
  }

  /**
   * Returns a copy of this policy that sets whether a task that requires its local data keeps
   * waiting after the operator has removed the node with that data.
   *
   * @param awaits true to keep waiting, false to start the task on another node without its data,
   *     or null to inherit the setting
   * @return the modified copy
   * @since 0.5.0
   */
  public ScopePolicy withAwaitsRemovedNodes(@Nullable Boolean awaits) {
    return new ScopePolicy(
        ports,
        images,
        nodes,
        constraints,
        localData,
        awaits,
        checksImages,
        allowedPrefixes,
        unisolatedBuilds);
  }

  /**
   * Returns a copy of this policy that sets whether the scope's access to images is checked with
   * their registries. See {@link #checksImages()} for the effects.
   *
   * @param checks true to check the access, false not to check it, or null to inherit the setting
   * @return the modified copy
   * @since 0.5.0
   */
  public ScopePolicy withChecksImages(@Nullable Boolean checks) {
    return new ScopePolicy(
        ports,
        images,
        nodes,
        constraints,
        localData,
        awaitsRemovedNodes,
        checks,
        allowedPrefixes,
        unisolatedBuilds);
  }

  /**
   * {@return a copy of this policy that lets the scope's tasks reach the given private addresses}
   *
   * @param prefixes address prefixes such as {@code 10.1.0.0/16} or {@code fd00:1::5/128}
   * @throws InvalidSpecException if a prefix is malformed
   * @since 0.13.0
   */
  public ScopePolicy withAllowedPrefixes(String... prefixes) {
    return new ScopePolicy(
        ports,
        images,
        nodes,
        constraints,
        localData,
        awaitsRemovedNodes,
        checksImages,
        Prefixes.parse(prefixes),
        unisolatedBuilds);
  }

  /**
   * Returns a copy of this policy that allows builds of images for the scope. Such a build is
   * <b>not isolated</b>: it shares the network, the images and the build cache of the engine on
   * which it runs.
   *
   * @param limit how long one build with its push may take, zero to forbid builds, or null to
   *     inherit the setting
   * @return the modified copy
   * @since 0.13.0
   */
  public ScopePolicy withUnisolatedBuilds(@Nullable Duration limit) {
    return new ScopePolicy(
        ports,
        images,
        nodes,
        constraints,
        localData,
        awaitsRemovedNodes,
        checksImages,
        allowedPrefixes,
        limit);
  }

  /** {@return a description that hides the values which could be passwords, as events do} */
  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
