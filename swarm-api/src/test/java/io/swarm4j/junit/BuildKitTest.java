package io.swarm4j.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.testing.Surroundings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Builds Dockerfiles that the engine's classic builder refuses or misreads. */
@Tag("integration")
@Timeout(300)
@Tag("engines")
class BuildKitTest {
  @RegisterExtension static final TestEngine ENGINE = new TestEngine();

  @TempDir Path folder;

  @BeforeAll
  static void nameTheBaseImage() {
    Surroundings.require(SameAsComposeTest.isOnPath("docker-buildx"), "docker-buildx");
    ENGINE.host().docker("tag", ENGINE.image(), "localhost/buildkit-base");
  }

  private void build(String section, String dockerfile) throws IOException {
    Files.writeString(folder.resolve("Dockerfile"), dockerfile);
    Path file =
        Files.writeString(
            folder.resolve("compose.yml"),
            "services: {app: {image: localhost/built, pull_policy: build, build: "
                + section
                + "}}\nsecrets: {token: {environment: TOKEN}, own: {file: compose.yml}}");
    Stack stack =
        ComposeFile.read(
            file,
            ComposeOptions.builder("shop")
                .containers(true)
                .environment(Map.of("TOKEN", "s3cret"))
                .build());
    Swarm.builder().containers(stack).start().close();
  }

  private static String inImage(String line) {
    return ENGINE
        .host()
        .docker("run", "--rm", "--network=none", "localhost/built", "sh", "-c", line);
  }

  @Test
  void flagsOfBuildKitWorkWithArgumentsAndATarget() throws IOException {
    build(
        "{target: app, args: [GREETING=two words]}",
        """
        FROM localhost/buildkit-base AS app
        ARG GREETING
        COPY --chmod=750 compose.yml /copied
        RUN --mount=type=cache,target=/cache echo "$GREETING" > /built
        FROM app
        RUN false
        """);

    assertThat(inImage("cat /built; stat -c %a /copied").lines())
        .containsExactly("two words", "750");
  }

  @Test
  void anUnusedStageIsSkipped() throws IOException {
    build(
        ".",
        """
        FROM localhost/buildkit-base AS unused
        RUN false
        FROM localhost/buildkit-base
        RUN echo second > /built
        """);

    assertThat(inImage("cat /built")).isEqualTo("second");
  }

  @Test
  void aFailingBuildShowsItsOutput() {
    String inline = "FROM localhost/buildkit-base\\nRUN --network=none expr 4200 + 42 && false";

    assertThatThrownBy(() -> build("{dockerfile_inline: \"" + inline + "\"}", ""))
        .hasMessageContainingAll("service shop_app", "correct the Dockerfile", " 4242");
  }

  @Test
  void aFileWithoutNewSyntaxHasTheMeaningOfBuildKit() throws IOException {
    build(".", "FROM localhost/buildkit-base\nUSER 1000\nWORKDIR /app\n");

    assertThat(inImage("stat -c %u /app")).isEqualTo("1000");
  }

  @Test
  void aBuildGetsItsSecretsAndHereDocuments() throws IOException {
    build(
        "{secrets: [token, {source: own, target: other}]}",
        """
        FROM localhost/buildkit-base
        RUN --mount=type=secret,id=token --mount=type=secret,id=other cat <<END > /built
        $(cat /run/secrets/token) $(head -c 8 /run/secrets/other)
        END
        """);

    assertThat(inImage("cat /built")).isEqualTo("s3cret services");
  }

  @Test
  void theClassicBuilderTakesOverWhatBuildKitRefuses() throws IOException {
    build("{network: bridge}", "FROM localhost/buildkit-base\nRUN echo classic > /built\n");

    assertThat(inImage("cat /built")).isEqualTo("classic");
  }

  @Test
  void withoutBuildxNoSyntaxIsMisread() throws IOException {
    SystemProperties classic =
        SystemProperties.set(Map.of("DOCKER_BUILDKIT", "0"), "classic", "classic");
    try {
      assertThatThrownBy(
              () -> build(".", "FROM localhost/buildkit-base\nRUN cat <<END > /built\ntext\nEND\n"))
          .hasMessageContainingAll(
              "needs BuildKit for the here-document <<END", "install a buildx");

      build(
          ".",
          "FROM localhost/buildkit-base\nARG TARGETOS\nRUN echo ${TARGETOS:-unset} > /built\n");
      assertThat(inImage("cat /built")).isEqualTo("linux");
    } finally {
      classic.restore();
    }
  }
}
