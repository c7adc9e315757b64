package io.swarm4j.os.internal;

import io.swarm4j.model.SwarmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks that all Swarm4J artifacts on the class path have the same version.
 *
 * <p>The version of an artifact is read from the {@code pom.properties} in its jar. Class
 * directories, as used during a build, have no version and are ignored.
 */
public final class ArtifactVersions {
  private static final List<String> ARTIFACTS =
      List.of(
          "swarm-core",
          "swarm-scheduler",
          "swarm-network",
          "swarm-embedded",
          "swarm-raft",
          "swarm-node",
          "swarm-docker",
          "swarm-process",
          "swarm-programs",
          "swarm-images",
          "swarm-engine",
          "swarm-jackson",
          "swarm-micrometer",
          "swarm-junit",
          "swarm-api",
          "swarm4j-spring-boot-starter",
          "swarm4j-server");

  private static volatile boolean checked;

  private ArtifactVersions() {}

  /**
   * Checks that all Swarm4J artifacts on the class path or module path have the same version. After
   * the check has passed once, later calls do nothing.
   *
   * @throws SwarmException if the versions differ
   */
  public static void check() {
    if (!checked) {
      check(ArtifactVersions.class.getClassLoader());
      checked = true;
    }
  }

  static void check(ClassLoader loader) {
    List<String> found = new ArrayList<>();
    Set<String> versions = new TreeSet<>();
    for (String artifact : ARTIFACTS) {
      for (String version : versionsOf(artifact, loader)) {
        found.add(artifact + " " + version);
        versions.add(version);
      }
    }
    if (versions.size() > 1) {
      throw new SwarmException(
          "the class path has several versions of io.swarm4j ("
              + String.join(", ", found)
              + "); use the same version of all, for example by importing io.swarm4j:swarm4j-bom");
    }
  }

  /**
   * Returns the version of a Swarm4J artifact for display, or an explanatory text if the artifact
   * was loaded from a class directory and has no version.
   */
  public static String of(String artifact) {
    return find(artifact).orElse("without a version, from folders of classes");
  }

  /**
   * Returns the version of a Swarm4J artifact, or an empty optional if the artifact is absent or
   * was loaded from a class directory.
   */
  public static Optional<String> find(String artifact) {
    Set<String> versions = versionsOf(artifact, ArtifactVersions.class.getClassLoader());
    return versions.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", versions));
  }

  private static Set<String> versionsOf(String artifact, ClassLoader loader) {
    return JarVersions.of("io.swarm4j", artifact, loader);
  }
}
