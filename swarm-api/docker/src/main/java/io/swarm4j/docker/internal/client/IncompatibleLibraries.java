package io.swarm4j.docker.internal.client;

import io.swarm4j.model.SwarmException;
import io.swarm4j.os.internal.ArtifactVersions;
import io.swarm4j.os.internal.JarVersions;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Explains a {@link LinkageError} that comes from mixed versions of docker-java or Jackson. No
 * version is refused beforehand, because most mixtures work. This class must not use either
 * library.
 */
public final class IncompatibleLibraries {
  private static final String DOCKER_JAVA = "com.github.docker-java";
  private static final String JACKSON = "com.fasterxml.jackson.core";

  private IncompatibleLibraries() {}

  /**
   * Runs a step that uses the libraries.
   *
   * @throws SwarmException instead of a linkage error. The message names the artifact and the
   *     remedy
   */
  public static <T> T explaining(Supplier<T> step) {
    try {
      return step.get();
    } catch (LinkageError failure) {
      throw new SwarmException(
          explain(failure, IncompatibleLibraries.class.getClassLoader()), failure);
    }
  }

  static String explain(LinkageError failure, ClassLoader loader) {
    Set<String> api = JarVersions.of(DOCKER_JAVA, "docker-java-api", loader);
    Set<String> core = JarVersions.of(DOCKER_JAVA, "docker-java-core", loader);
    String text = failure + " " + failure.getCause();
    String start =
        "containers cannot run with the libraries on this class path (" + failure + "). ";
    // An old docker-java-api also brings old annotations of Jackson, so it is the cause of both
    // errors.
    if (!api.containsAll(core) || text.contains("dockerjava")) {
      return start
          + "It has docker-java-api "
          + shown(api)
          + " and docker-java-core "
          + shown(core)
          + ", as happens beside Testcontainers 1. "
          + importOf(
              "io.swarm4j", "swarm4j-bom", ArtifactVersions.find("swarm-docker").orElse("VERSION"));
    } else if (text.contains("jackson")) {
      Set<String> databind = JarVersions.of(JACKSON, "jackson-databind", loader);
      return start
          + "It has jackson-databind "
          + shown(databind)
          + ", jackson-core "
          + shown(JarVersions.of(JACKSON, "jackson-core", loader))
          + " and jackson-annotations "
          + shown(JarVersions.of(JACKSON, "jackson-annotations", loader))
          + ", which must match, and be 2.15 or later. "
          + importOf(
              "com.fasterxml.jackson",
              "jackson-bom",
              databind.stream()
                  .filter(version -> version.matches("2\\.(1[89]|[2-9]\\d)\\.\\d+"))
                  .findFirst()
                  .orElse("2.18.13"));
    }
    return start
        + "Put all dependencies of io.swarm4j:swarm-docker on the class path, in the versions that it declares or later";
  }

  private static String shown(Set<String> versions) {
    return versions.isEmpty() ? "in no known version" : String.join(" and ", versions);
  }

  private static String importOf(String group, String artifact, String version) {
    return String.join(
        "\n",
        "Add this to pom.xml:",
        "  <dependencyManagement><dependencies><dependency>",
        "    <groupId>"
            + group
            + "</groupId><artifactId>"
            + artifact
            + "</artifactId><version>"
            + version
            + "</version>",
        "    <type>pom</type><scope>import</scope>",
        "  </dependency></dependencies></dependencyManagement>",
        "With Gradle, add implementation(platform(\""
            + group
            + ":"
            + artifact
            + ":"
            + version
            + "\"))");
  }
}
