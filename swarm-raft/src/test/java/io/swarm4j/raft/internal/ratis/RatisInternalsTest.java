package io.swarm4j.raft.internal.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.SwarmException;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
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

  @ParameterizedTest
  @CsvSource({
    "ServerState, getVotedFor",
    "RaftServerConfigKeys$Read, setOption",
    "FollowerInfo, FollowerInfo"
  })
  void missingMethodIsNamedWithTheRemedy(String emptied, String named) {
    assertThatThrownBy(() -> new RatisInternals(otherRatis(emptied)))
        .isInstanceOf(SwarmException.class)
        .hasMessageContainingAll(named, "Use Ratis " + RatisInternals.TESTED);
  }

  @Test
  void otherVersionThatHasAllMembersIsAccepted() {
    assertThat(new RatisInternals(otherRatis("none")).shortages).hasNoNullFieldsOrProperties();
  }

  @ParameterizedTest
  @CsvSource({
    "ManagedChannelImpl, channels",
    "LeaderStateImpl, roles",
    "GrpcServerProtocolClient, channelsOfPeer"
  })
  void missingMemberDisablesOnlyItsRecoveryFromAShortage(String emptied, String recovery) {
    RatisInternals ratis = new RatisInternals(otherRatis(emptied));

    assertThat(ratis.shortages)
        .hasFieldOrPropertyWithValue(recovery, null)
        .hasNoNullFieldsOrPropertiesExcept(recovery);
    assertThat(ratis.hasPanicked(new Object())).isFalse();
  }

  /** Returns a Ratis of an unknown version, in which one class has lost its members. */
  private ClassLoader otherRatis(String emptied) {
    return new ClassLoader(getClass().getClassLoader()) {
      @Override
      public Class<?> loadClass(String name) throws ClassNotFoundException {
        return name.endsWith("." + emptied) ? RatisInternalsTest.class : super.loadClass(name);
      }

      @Override
      public Enumeration<URL> getResources(String name) {
        return Collections.emptyEnumeration();
      }
    };
  }
}
