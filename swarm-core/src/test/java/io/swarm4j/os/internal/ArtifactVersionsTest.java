package io.swarm4j.os.internal;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.SwarmException;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArtifactVersionsTest {
  @TempDir Path folder;

  @Test
  void artifactsOfSeveralVersionsAreNamedWithTheRemedy() throws IOException {
    URL[] path = {artifact("swarm-core", "1.0.0"), artifact("swarm-network", "1.1.0")};

    try (URLClassLoader loader = new URLClassLoader(path, null)) {
      assertThatThrownBy(() -> ArtifactVersions.check(loader))
          .isInstanceOf(SwarmException.class)
          .hasMessageContaining("(swarm-core 1.0.0, swarm-network 1.1.0)")
          .hasMessageContaining("io.swarm4j:swarm4j-bom");
    }
  }

  @Test
  void twoVersionsOfTheSameArtifactAreRefused() throws IOException {
    URL[] path = {artifact("swarm-core", "1.0.0"), artifact("swarm-core", "1.1.0")};

    try (URLClassLoader loader = new URLClassLoader(path, null)) {
      assertThatThrownBy(() -> ArtifactVersions.check(loader))
          .hasMessageContaining("(swarm-core 1.0.0, swarm-core 1.1.0)");
    }
  }

  @Test
  void artifactsOfOneVersionAreWelcome() throws IOException {
    URL[] path = {artifact("swarm-core", "1.0.0"), artifact("swarm-network", "1.0.0")};

    try (URLClassLoader loader = new URLClassLoader(path, null)) {
      assertThatCode(() -> ArtifactVersions.check(loader)).doesNotThrowAnyException();
    }
  }

  private URL artifact(String name, String version) throws IOException {
    Path root = folder.resolve(name + "-" + version);
    Path file = root.resolve("META-INF/maven/io.swarm4j/" + name + "/pom.properties");
    Files.createDirectories(file.getParent());
    Files.writeString(file, "groupId=io.swarm4j\nartifactId=" + name + "\nversion=" + version);
    return root.toUri().toURL();
  }
}
