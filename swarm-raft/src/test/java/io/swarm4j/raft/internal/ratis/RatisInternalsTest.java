package io.swarm4j.raft.internal.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.SwarmException;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RatisInternalsTest {
  @Test
  void buildAndBomUseTheTestedVersions() throws IOException {
    assertThat(RatisInternals.versionWarning(getClass().getClassLoader())).isEmpty();
    assertThat(
            Pattern.compile("ratis-[a-z-]+</artifactId>\\s*<version>([^<]+)")
                .matcher(Files.readString(Path.of("../swarm-api/bom/pom.xml")))
                .results()
                .map(each -> each.group(1)))
        .containsOnly(RatisInternals.TESTED, RatisInternals.TESTED_THIRD_PARTY);
  }

  @ParameterizedTest
  @CsvSource({"ratis-server, 3.9.0", "ratis-thirdparty-misc, 1.0.9"})
  void untestedVersionIsNamedBesideTheTestedOne(String artifact, String version, @TempDir Path jar)
      throws IOException {
    Path folder =
        Files.createDirectories(jar.resolve("META-INF/maven/org.apache.ratis/" + artifact));
    Files.writeString(folder.resolve("pom.properties"), "version=" + version);

    try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
      assertThat(RatisInternals.versionWarning(loader).orElseThrow())
          .contains(artifact + " " + version, RatisInternals.TESTED, "swarm4j-bom");
    }
  }

  @Test
  void missingMethodIsNamedWithTheRemedy() {
    ClassLoader changed =
        new ClassLoader(getClass().getClassLoader()) {
          @Override
          public Class<?> loadClass(String name) throws ClassNotFoundException {
            return name.endsWith("ServerState") ? Object.class : super.loadClass(name);
          }
        };

    assertThatThrownBy(() -> new RatisInternals(changed))
        .isInstanceOf(SwarmException.class)
        .hasMessageContainingAll("getVotedFor", "Use Ratis " + RatisInternals.TESTED);
  }
}
