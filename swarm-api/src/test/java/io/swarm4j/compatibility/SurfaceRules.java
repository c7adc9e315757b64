package io.swarm4j.compatibility;

import io.swarm4j.compatibility.PublicType.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The rules for what a build may add to the public types of the latest release. Each method returns
 * the violations of one rule.
 *
 * @param openNames the types and packages that the manual lists as able to grow
 */
record SurfaceRules(
    Map<String, PublicType> released, Map<String, PublicType> current, Set<String> openNames) {

  /**
   * Returns the new constants, subtypes and components that would break an exhaustive switch or a
   * record pattern in an existing program.
   */
  List<String> growthOfClosedTypes() {
    return current.values().stream()
        .filter(type -> released.containsKey(type.name()) && !isOpen(type))
        .flatMap(type -> newCases(type).map(each -> type.name() + " gains " + each))
        .toList();
  }

  /**
   * Returns the new {@code @Internal} types, and the new members of such types. New constants,
   * subtypes and components are allowed.
   */
  List<String> additionsToInternalTypes() {
    List<String> found = new ArrayList<>();
    for (PublicType type : current.values()) {
      if (!type.isMarkedInternal() || type.kind() == Kind.GENERATED) {
        continue;
      }
      PublicType before = released.get(type.name());
      if (before != null) {
        type.members().stream()
            .filter(member -> !before.members().contains(member))
            .filter(member -> !belongsToNewCase(type, member) && !isInherited(type, member))
            .forEach(member -> found.add(type.name() + " gains " + member));
      } else if (supertypes(type).noneMatch(parent -> parent.cases().contains(type.name()))) {
        found.add(type.name() + " is new");
      }
    }
    return found;
  }

  /**
   * Returns the new signatures that expose a type of an {@code internal} package, which is free to
   * change.
   */
  List<String> newExposures() {
    List<String> found = new ArrayList<>();
    for (PublicType type : current.values()) {
      PublicType before = released.get(type.name());
      type.exposures().stream()
          .filter(place -> before == null || !before.exposures().contains(place))
          // The constructor of a record that has grown repeats its old components. Each accessor is
          // checked separately.
          .filter(place -> !isConstructorOfGrownRecord(type, place))
          .forEach(place -> found.add(type.name() + " shows one in " + place));
    }
    return found;
  }

  private boolean isOpen(PublicType type) {
    return type.isMarkedInternal()
        || openNames.contains(type.shortName())
        || (type.kind() == Kind.RECORD && openNames.contains(type.packageName()));
  }

  private Stream<String> newCases(PublicType type) {
    PublicType before = released.get(type.name());
    return type.cases().stream().filter(each -> before != null && !before.cases().contains(each));
  }

  private boolean belongsToNewCase(PublicType type, String member) {
    return isConstructorOfGrownRecord(type, member)
        || newCases(type)
            .anyMatch(each -> member.startsWith(each + "():") || member.startsWith(each + ":"));
  }

  private boolean isConstructorOfGrownRecord(PublicType type, String member) {
    return type.kind() == Kind.RECORD
        && member.startsWith("new(")
        && newCases(type).findAny().isPresent();
  }

  /** Checks whether a supertype declares the member. An override adds nothing to the API. */
  private boolean isInherited(PublicType type, String member) {
    return supertypes(type)
        .anyMatch(parent -> parent.members().contains(member) || isInherited(parent, member));
  }

  private Stream<PublicType> supertypes(PublicType type) {
    return type.supertypes().stream().map(current::get).filter(Objects::nonNull);
  }
}
