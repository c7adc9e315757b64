package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Which nodes a task may run on.
 *
 * @param constraints conditions on a node, which must all hold
 * @param preferences node attributes; tasks are spread over their values, the first preference
 *     first
 * @param maxReplicasPerNode maximum number of tasks of the service on one node; 0 for no limit
 * @param platforms platforms the image runs on; empty for any
 * @param affinities services whose tasks are to be near or apart
 * @param topology how the tasks may be distributed over the values of node attributes
 * @param wishes conditions on a node that are preferred to hold
 * @param priority how important the tasks are, from -1000 to 1000: where a positive one finds no
 *     room, tasks of lower priority make some
 */
@RecordBuilder
public record Placement(
    List<Constraint> constraints,
    List<SpreadPreference> preferences,
    int maxReplicasPerNode,
    List<Platform> platforms,
    @SinceLevel(2) List<Affinity> affinities,
    @SinceLevel(2) List<TopologyLimit> topology,
    @SinceLevel(2) List<SoftConstraint> wishes,
    @SinceLevel(2) int priority)
    implements PlacementBuilder.With {

  private static final int MAX_PRIORITY = 1000;

  /** Any node. */
  public static final Placement ANYWHERE = new Placement(List.of(), List.of(), 0, List.of());

  /** Without regard to other tasks, and without wishes beyond spreading. */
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
   * Only nodes that satisfy all of {@code constraints}, each such as {@code node.role==manager}.
   */
  public static Placement constrained(String... constraints) {
    return new Placement(
        List.of(constraints).stream().map(Constraint::parse).toList(), List.of(), 0, List.of());
  }

  /** Whether where a task goes depends on more than nodes, their resources and spreading. */
  public boolean hasRules() {
    return !affinities.isEmpty() || !topology.isEmpty() || !wishes.isEmpty();
  }

  /** What the author of a service should know of rules about services that do not exist. */
  public List<String> unknownServices(String service, Predicate<String> exists) {
    return affinities.stream()
        .filter(rule -> !rule.service().equalsIgnoreCase(service) && !exists.test(rule.service()))
        .map(
            rule ->
                service
                    + ": its placement names the service '"
                    + rule.service()
                    + "', which does not exist; "
                    + (rule.kind() == Affinity.Kind.NEAR && rule.isRequired()
                        ? "its tasks wait until that has a task"
                        : "the rule has no effect until it does"))
        .toList();
  }

  /** Whether it demands something with regard to other tasks that another placement does not. */
  public boolean demandsMoreThan(Placement other) {
    Set<Affinity> otherRules = new HashSet<>(other.affinities);
    Set<TopologyLimit> otherLimits = new HashSet<>(other.topology);
    return affinities.stream().anyMatch(rule -> rule.isRequired() && !otherRules.contains(rule))
        || topology.stream().anyMatch(limit -> limit.isRequired() && !otherLimits.contains(limit));
  }

  /** Whether a node satisfies all constraints, and is open to services with such. */
  public boolean allows(Node node) {
    for (Constraint constraint : constraints) {
      if (!constraint.matches(node)) {
        return false;
      }
    }
    return NodeLabels.admits(node, constraints);
  }

  /**
   * Spread over the values of a node attribute. Tasks are spread over nodes anyway: an attribute
   * that is no label, such as {@code node.id}, has no effect.
   *
   * @param descriptor {@code node.labels.<key>} or {@code engine.labels.<key>}
   */
  public record SpreadPreference(String descriptor) {
    private static final Pattern LABEL =
        Pattern.compile("(node|engine)\\.labels\\..+", Pattern.CASE_INSENSITIVE);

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

    /** Whether it changes where tasks run. */
    public boolean hasEffect() {
      return LABEL.matcher(descriptor).matches();
    }
  }

  /**
   * Operating system and processor architecture; an empty component matches any.
   *
   * @param os such as {@code linux}
   * @param architecture such as {@code amd64}; {@code x86_64} and {@code aarch64} are synonyms of
   *     amd64 and arm64
   */
  public record Platform(String os, String architecture) {

    /** The same under the names that images use, such as {@code amd64}. */
    public Platform ofImages() {
      return new Platform(os.toLowerCase(Locale.ROOT), imageArchitecture(architecture));
    }

    /** The name of the architecture in {@code uname -m}, such as {@code x86_64}. */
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

    /** The name that images use for an architecture. */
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
