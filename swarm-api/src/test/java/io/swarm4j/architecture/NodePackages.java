package io.swarm4j.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.PackageMatcher;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;

/** Assigns each class of swarm-node to an ArchUnit slice for its package. */
final class NodePackages implements SliceAssignment {
  private static final PackageMatcher NODE = PackageMatcher.of("io.swarm4j.node..");

  @Override
  public SliceIdentifier getIdentifierOf(JavaClass c) {
    return NODE.matches(c.getPackageName())
        ? SliceIdentifier.of(c.getPackageName())
        : SliceIdentifier.ignore();
  }

  @Override
  public String getDescription() {
    return "packages of swarm-node";
  }
}
