package io.swarm4j.docker.internal.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.docker.EngineAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DockerfileTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "RUN --mount=type=cache,target=/root/.m2 mvn package",
        "copy --chown=1 --chmod=755 run /",
        "COPY --link --from=build /app /app",
        "RUN <<EOF\ntrue\nEOF",
        "RUN cat <<END > /file\n# text\nEND",
        "RUN true && \\\n  # comment\n  cat > /file <<-'END'\n\tEND",
        "RUN \\\n  --mount=type=secret,id=a true",
        "ARG TARGETARCH\nRUN echo $TARGETARCH",
        "ARG A TARGETOS\nCOPY app-${TARGETOS} /",
        "FROM --platform=$BUILDPLATFORM base"
      })
  void theSyntaxOfBuildKitIsRecognized(String line) {
    assertThat(new Dockerfile("FROM base\n" + line + "\n").buildKitSyntax(Map.of())).isPresent();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "# syntax=docker/dockerfile:1",
        "# RUN --mount=type=cache",
        "RUN mvn --batch-mode package",
        "COPY --from=build --chown=1 /app /app",
        "ARG TARGETARCH=amd64\nRUN echo $TARGETARCH",
        "ARG BUILDOS\nRUN echo $BUILDOS",
        "RUN echo $((1 << 2))",
        "FROM --platform=linux/amd64 base"
      })
  void theClassicBuilderKeepsWhatItCanBuild(String line) {
    assertThat(
            new Dockerfile("FROM base\n" + line + "\n").buildKitSyntax(Map.of("BUILDOS", "linux")))
        .isEmpty();
  }

  @Test
  void allImagesThatMayNeedALoginAreFound() {
    Dockerfile file =
        new Dockerfile(
            """
            ARG REGISTRY=a.example
            ARG BASE="${REGISTRY}/jdk:17"
            FROM --platform=linux/amd64 $BASE AS Build
            FROM ${OTHER:-b.example/jre}
            COPY --from=build /app /app
            COPY --from=0 /app /app
            COPY --chown=1 --from=c.example/tools:1 /tool /tool
            FROM scratch
            FROM $UNSET
            """);

    assertThat(file.images(Map.of("REGISTRY", "d.example")))
        .containsExactly("d.example/jdk:17", "b.example/jre", "c.example/tools:1");
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void buildxGetsNoArgumentThatTheLocaleWouldChange() {
    assertThat(Buildx.survivesAsArgument("--build-arg=A=a b?")).isTrue();
    // No locale can encode half of a surrogate pair.
    assertThat(Buildx.survivesAsArgument("--build-arg=A=" + (char) 0xd800)).isFalse();
  }

  @Test
  void buildxUsesTheEngineOfTheSwarmAndVerifiesItsCertificate() {
    Path certificates = Path.of("certificates").toAbsolutePath();
    EngineAddress engine = new EngineAddress(URI.create("tcp://127.0.0.1:2376"), certificates);

    assertThat(new Buildx(List.of("docker", "buildx"), engine).command(List.of()).environment())
        .containsEntry("DOCKER_HOST", "tcp://127.0.0.1:2376")
        .containsEntry("DOCKER_TLS_VERIFY", "1")
        .containsEntry("DOCKER_CERT_PATH", certificates.toString())
        .containsEntry("BUILDX_BUILDER", "default");
  }
}
