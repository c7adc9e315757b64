package io.swarm4j.compatibility;

import java.util.List;
import java.util.Set;
import java.util.SortedSet;

/**
 * Describes a type that users' programs can refer to.
 *
 * @param name the binary name
 * @param cases the enum constants, permitted subtypes or record components, which an exhaustive
 *     switch or a pattern must name
 * @param members the public and protected fields, constructors and methods
 * @param exposures the members and supertypes that refer to a type in an {@code internal} package
 */
record PublicType(
    String name, Kind kind, List<String> cases, SortedSet<String> members, Set<String> exposures) {

  enum Kind {
    ENUM,
    SEALED,
    RECORD,
    /** A builder that is generated for a record, or a type nested in such a builder. */
    GENERATED,
    OTHER
  }

  /** Returns the name as the manual writes it, such as {@code Node.Availability}. */
  String shortName() {
    return shorten(name);
  }

  String packageName() {
    return name.substring(0, name.lastIndexOf('.'));
  }

  static String shorten(String name) {
    return name.substring(Math.max(name.lastIndexOf('.'), name.lastIndexOf('/')) + 1)
        .replace('$', '.');
  }
}
