package io.swarm4j.compatibility;

import io.swarm4j.compatibility.PublicType.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a build may not add to the public types of the latest release. Each method returns the
 * violations.
 *
 * @param openNames the types and packages that the manual names as open to growth
 */
record SurfaceRules(
    Map<String, PublicType> released, Map<String, PublicType> current, Set<String> openNames) {

  /** Constants, subtypes and components that break a switch or a pattern of a released program. */
  List<String> growthOfClosedTypes() {
    return current.values().stream()
        .filter(type -> released.containsKey(type.name()) && !isOpen(type))
        .flatMap(type -> newCases(type).map(each -> type.name() + " gains " + each))
        .toList();
  }

  /**
   * What is new on {@code @Internal} types, except for their constants, subtypes and components.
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

  /** New signatures that name a type of a package {@code internal}, which may change. */
  List<String> newExposures() {
    List<String> found = new ArrayList<>();
    for (PublicType type : current.values()) {
      PublicType before = released.get(type.name());
      type.exposures().stream()
          .filter(place -> before == null || !before.exposures().contains(place))
          // A record that grows repeats its components there; the accessor of each is checked.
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

  /** An overriding method adds nothing; the type that declares it is checked. */
  private boolean isInherited(PublicType type, String member) {
    return supertypes(type)
        .anyMatch(parent -> parent.members().contains(member) || isInherited(parent, member));
  }

  private Stream<PublicType> supertypes(PublicType type) {
    return type.supertypes().stream().map(current::get).filter(Objects::nonNull);
  }
}
