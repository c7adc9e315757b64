package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.internal.NodeLabels;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rules that decide on which nodes the tasks of a service may run. All lists are empty by
 * default. See {@code docs/placement.md} in the manual.
 *
 * @param constraints the conditions that a node must satisfy, all of which must hold
 * @param preferences the node labels over whose values the tasks are spread evenly, in order of
 *     precedence
 * @param maxReplicasPerNode the maximum number of the service's tasks on one node, or 0 for no
 *     limit
 * @param platforms the platforms that the image supports, or an empty list for any platform
 * @param affinities the rules that keep tasks near to or apart from the tasks of a service
 * @param topology the limits on how tasks are distributed over the values of node attributes, such
 *     as zones
 * @param wishes the conditions that the scheduler prefers a node to satisfy, but does not require
 * @param priority the scheduling priority, from -1000 to 1000. If a task with a positive priority
 *     fits on no node, tasks of lower priority are preempted to make room. The default is 0
 */
@RecordBuilder
public record Placement(
    List<Constraint> constraints,
    List<SpreadPreference> preferences,
    int maxReplicasPerNode,
    List<Platform> platforms,
    List<Affinity> affinities,
    List<TopologyLimit> topology,
    List<SoftConstraint> wishes,
    int priority)
    implements PlacementBuilder.With {

  private static final int MAX_PRIORITY = 1000;

  /** The default placement, which allows any node. */
  public static final Placement ANYWHERE = new Placement(List.of(), List.of(), 0, List.of());

  /**
   * Creates a placement with priority 0 and without affinities, topology limits or soft
   * constraints.
   *
   * @param constraints the conditions that a node must satisfy, all of which must hold
   * @param preferences the node labels over whose values the tasks are spread evenly, in order of
   *     precedence
   * @param maxReplicasPerNode the maximum number of the service's tasks on one node, or 0 for no
   *     limit
   * @param platforms the platforms that the image supports, or an empty list for any platform
   * @throws InvalidSpecException if {@code maxReplicasPerNode} is negative
   */
  public Placement(
      List<Constraint> constraints,
      List<SpreadPreference> preferences,
      int maxReplicasPerNode,
      List<Platform> platforms) {
    this(
        constraints,
        preferences,
        maxReplicasPerNode,
        platforms,
        List.of(),
        List.of(),
        List.of(),
        0);
  }

  /**
   * Creates and validates placement rules. Null lists are treated as empty.
   *
   * @param constraints the conditions that a node must satisfy, all of which must hold
   * @param preferences the node labels over whose values the tasks are spread evenly, in order of
   *     precedence
   * @param maxReplicasPerNode the maximum number of the service's tasks on one node, or 0 for no
   *     limit
   * @param platforms the platforms that the image supports, or an empty list for any platform
   * @param affinities the rules that keep tasks near to or apart from the tasks of a service
   * @param topology the limits on how tasks are distributed over the values of node attributes,
   *     such as zones
   * @param wishes the conditions that the scheduler prefers a node to satisfy, but does not require
   * @param priority the scheduling priority, from -1000 to 1000
   * @throws InvalidSpecException if a number is out of range, or two required affinity rules
   *     contradict each other
   * @since 0.2.0
   */
  public Placement {
    constraints = Copies.list(constraints);
    preferences = Copies.list(preferences);
    platforms = Copies.list(platforms);
    affinities = Copies.list(affinities);
    topology = Copies.list(topology);
    wishes = Copies.list(wishes);
    Check check =
        Check.of("Placement")
            .that(
                maxReplicasPerNode >= 0,
                "maxReplicasPerNode",
                maxReplicasPerNode,
                "0 (no limit) or more")
            .that(
                priority >= -MAX_PRIORITY && priority <= MAX_PRIORITY,
                "priority",
                priority,
                "-1000 to 1000");
    PlacementConflicts.find(check, affinities);
    check.orThrow();
  }

  /**
   * {@return a placement that allows only the nodes that satisfy all of the given constraints}
   *
   * @param constraints expressions such as {@code node.role==manager}
   * @throws InvalidSpecException if an expression is malformed
   */
  public static Placement constrained(String... constraints) {
    return new Placement(
        List.of(constraints).stream().map(Constraint::parse).toList(), List.of(), 0, List.of());
  }

  /**
   * {@return whether this placement has any affinities, topology limits or soft constraints}
   *
   * @since 0.2.0
   */
  public boolean hasRules() {
    return !affinities.isEmpty() || !topology.isEmpty() || !wishes.isEmpty();
  }

  /**
   * {@return a warning for each affinity rule that refers to a service that does not exist}
   *
   * @param service the name of the service that has this placement
   * @param exists a predicate that tests whether a service with a given name exists
   * @since 0.2.0
   */
  public List<String> unknownServices(String service, Predicate<String> exists) {
    return affinities.stream()
        .filter(rule -> !rule.service().equalsIgnoreCase(service) && !exists.test(rule.service()))
        .map(rule ->
            service
                + ": a placement rule refers to the service '"
                + rule.service()
                + "', which does not exist; "
                + (rule.kind() == Affinity.Kind.NEAR && rule.isRequired()
                    ? "tasks stay pending until that service has a task"
                    : "the rule has no effect until that service is created"))
        .toList();
  }

  /**
   * {@return whether this placement has a required affinity rule or topology limit that another
   * placement lacks}
   *
   * @param other the placement to compare with
   * @since 0.2.0
   */
  public boolean demandsMoreThan(Placement other) {
    Set<Affinity> otherRules = new HashSet<>(other.affinities);
    Set<TopologyLimit> otherLimits = new HashSet<>(other.topology);
    return affinities.stream().anyMatch(rule -> rule.isRequired() && !otherRules.contains(rule))
        || topology.stream().anyMatch(limit -> limit.isRequired() && !otherLimits.contains(limit));
  }

  /**
   * {@return whether the node satisfies all constraints, and its pool admits tasks with these
   * constraints} Other rules and the node's free resources are not considered.
   *
   * @param node the node to test
   */
  public boolean allows(Node node) {
    for (Constraint constraint : constraints) {
      if (!constraint.matches(node)) {
        return false;
      }
    }
    return NodeLabels.admits(node, constraints);
  }

  /**
   * Spreads the tasks of a service evenly over the values of a node label, such as a zone. An
   * attribute that is not a label, such as {@code node.id}, has no effect, because tasks are always
   * spread over nodes.
   *
   * @param descriptor the label, as {@code node.labels.<key>} or {@code engine.labels.<key>}
   */
  public record SpreadPreference(String descriptor) {
    private static final Pattern LABEL =
        Pattern.compile("(node|engine)\\.labels\\..+", Pattern.CASE_INSENSITIVE);

    /**
     * Creates a spread preference.
     *
     * @param descriptor the label, as {@code node.labels.<key>} or {@code engine.labels.<key>}
     * @throws InvalidSpecException if the descriptor is blank
     */
    public SpreadPreference {
      Check.of("SpreadPreference")
          .that(
              !descriptor.isBlank(),
              Fault.Code.MISSING,
              "spread",
              descriptor,
              "node.labels.<key> or engine.labels.<key>")
          .orThrow();
    }

    /**
     * {@return whether this preference names a node label or engine label, and therefore affects
     * scheduling}
     *
     * @since 0.2.0
     */
    public boolean hasEffect() {
      return LABEL.matcher(descriptor).matches();
    }
  }

  /**
   * An operating system and processor architecture. An empty component matches any value.
   *
   * @param os the operating system, such as {@code linux}
   * @param architecture the architecture, such as {@code amd64}. The names {@code x86_64} and
   *     {@code aarch64} are synonyms of {@code amd64} and {@code arm64}
   */
  public record Platform(String os, String architecture) {

    /**
     * {@return this platform with the names that container images use, such as {@code amd64} for
     * {@code x86_64}}
     *
     * @since 0.2.0
     */
    public Platform ofImages() {
      return new Platform(os.toLowerCase(Locale.ROOT), imageArchitecture(architecture));
    }

    /**
     * {@return the name of the architecture as {@code uname -m} prints it, such as {@code x86_64}}
     *
     * @since 0.2.0
     */
    public String machine() {
      String name = imageArchitecture(architecture);
      return switch (name) {
        case "amd64" -> "x86_64";
        case "arm64" -> "aarch64";
        case "386" -> "i686";
        case "arm" -> "armv7l";
        default -> name;
      };
    }

    /**
     * {@return the name that container images use for an architecture, such as {@code arm64} for
     * {@code aarch64}}
     *
     * @param name any common name of the architecture. An unknown name is only converted to lower
     *     case
     * @since 0.2.0
     */
    public static String imageArchitecture(String name) {
      String lower = name.toLowerCase(Locale.ROOT);
      return switch (lower) {
        case "x86_64", "x64" -> "amd64";
        case "aarch64", "armv8l" -> "arm64";
        case "x86", "i386", "i686" -> "386";
        case "armv6l", "armv7l", "armhf" -> "arm";
        default -> lower;
      };
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Platform that
          && os.equals(that.os)
          && architecture.equals(that.architecture);
    }
  }
}
