package io.swarm4j.docker.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.os.internal.JarVersions;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IncompatibleLibrariesTest {
  private static final String JACKSON = "com.fasterxml.jackson.core/jackson-";
  private static final String DOCKER_JAVA = "com.github.docker-java/docker-java-";

  @TempDir Path classPath;

  private void add(String artifact, String version) throws IOException {
    Path folder = Files.createDirectories(classPath.resolve("META-INF/maven/" + artifact));
    Files.writeString(folder.resolve("pom.properties"), "version=" + version);
  }

  private String explanationOfAMissingAnnotation() throws IOException {
    try (var loader = new URLClassLoader(new URL[] {classPath.toUri().toURL()}, null)) {
      return IncompatibleLibraries.explain(
          new NoClassDefFoundError("com/fasterxml/jackson/annotation/JsonKey"), loader);
    }
  }

  @Test
  void mixedVersionsOfDockerJavaNeedOurBom() throws IOException {
    add(DOCKER_JAVA + "api", "3.4.2");
    add(DOCKER_JAVA + "core", "3.7.1");

    assertThat(explanationOfAMissingAnnotation())
        .contains("docker-java-api 3.4.2", "<artifactId>swarm4j-bom</artifactId>");
  }

  @Test
  void mixedVersionsOfJacksonNeedItsBomInTheApplicationsVersion() throws IOException {
    add(JACKSON + "databind", "2.23.0");
    add(JACKSON + "annotations", "2.20");

    assertThat(explanationOfAMissingAnnotation())
        .contains("jackson-annotations 2.20", "com.fasterxml.jackson:jackson-bom:2.23.0");
  }

  @Test
  void theBomSelectsTheTestedVersionOfDockerJava() throws IOException {
    String tested =
        JarVersions.of("com.github.docker-java", "docker-java-core", getClass().getClassLoader())
            .iterator()
            .next();

    assertThat(
            Pattern.compile("docker-java-[a-z-]+</artifactId>\\s*<version>([^<]+)")
                .matcher(Files.readString(Path.of("../bom/pom.xml")))
                .results())
        .map(entry -> entry.group(1))
        .hasSize(4)
        .containsOnly(tested);
  }
}
