package io.swarm4j.compatibility;

import io.swarm4j.compatibility.PublicType.Kind;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The rules for what a build may add to the documented types of the latest release. They cover the
 * additions that japicmp accepts. Each method returns the violations of one rule.
 *
 * @param documented the documented types of the latest release, by name
 * @param current the public types of this build, by name
 * @param openNames the types and packages that the manual lists as able to grow
 */
record SurfaceRules(
    Map<String, PublicType> documented, Map<String, PublicType> current, Set<String> openNames) {

  /**
   * Returns the new constants, subtypes and components that would break an exhaustive switch or a
   * record pattern in an existing program.
   */
  List<String> growthOfClosedTypes() {
    return documented.values().stream()
        .filter(type -> !isOpen(type))
        .flatMap(type -> added(type, PublicType::cases).map(each -> type.name() + " gains " + each))
        .toList();
  }

  /**
   * Returns the new signatures of documented types that expose a type of an {@code internal}
   * package, which is free to change.
   */
  List<String> newExposures() {
    return documented.values().stream()
        .flatMap(type ->
            added(type, PublicType::exposures).map(place -> type.name() + " shows one in " + place))
        .toList();
  }

  private boolean isOpen(PublicType type) {
    return openNames.contains(type.shortName())
        || (type.kind() == Kind.RECORD && openNames.contains(type.packageName()));
  }

  /** Returns the parts that a type has gained. The removal of a whole type is left to japicmp. */
  private Stream<String> added(PublicType before, Function<PublicType, Collection<String>> parts) {
    return Stream.ofNullable(current.get(before.name()))
        .flatMap(now -> parts.apply(now).stream())
        .filter(part -> !parts.apply(before).contains(part));
  }
}
