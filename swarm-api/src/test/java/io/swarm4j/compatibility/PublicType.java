package io.swarm4j.compatibility;

import java.util.List;
import java.util.Set;
import java.util.SortedSet;

/**
 * A type that programs can name.
 *
 * @param name the binary name
 * @param isMarkedInternal whether it, a type around it, or its package is {@code @Internal}
 * @param cases what a switch or a pattern must name: constants, permitted subtypes or components
 * @param members its public and protected fields, constructors and methods
 * @param exposures the members and supertypes that name a type of a package {@code internal}
 */
record PublicType(
    String name,
    Kind kind,
    boolean isMarkedInternal,
    List<String> supertypes,
    List<String> cases,
    SortedSet<String> members,
    Set<String> exposures) {

  enum Kind {
    ENUM,
    SEALED,
    RECORD,
    /** The builder that is generated for a record, or a part of it. */
    GENERATED,
    OTHER
  }

  /** The name as the manual writes it, such as {@code Node.Availability}. */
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
