package io.swarm4j.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SelfContainedTest {
  @TempDir Path folder;
  private ComposeOptions open;
  private ComposeOptions closed;

  @BeforeEach
  void setUp() throws IOException {
    Files.writeString(folder.resolve("data"), "KEY=of-the-server");
    Files.writeString(folder.resolve(".env"), "TAG=of-the-server");
    open =
        ComposeOptions.builder("shop")
            .directory(folder)
            .environment(Map.of("HOME", folder.toString(), "GIVEN", "by-the-program"))
            .build();
    closed = open.toBuilder().selfContained(true).build();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "services: {web: {image: a, env_file: data}}",
        "services: {web: {image: a, env_file: ['${HOME}/data']}}",
        "services: {web: {image: a, env_file: ~/data}}",
        "services: {web: {image: a, volumes: ['./data:/data']}}",
        "services: {web: {image: a, volumes: [{type: bind, source: ~/data, target: /data}]}}",
        "{services: {web: {image: a, secrets: [s]}}, secrets: {s: {file: data}}}",
        "{services: {web: {image: a, configs: [c]}}, configs: {c: {file: '${HOME}/data'}}}"
      })
  void everyPathIsRefusedAlikeWhetherItExistsOrNot(String text) throws IOException {
    assertThat(ComposeFile.read("text", text, open).services()).hasSize(1);
    String present = refusal(text);
    Files.delete(folder.resolve("data"));

    assertThat(present)
        .contains("text:1:", "without access to files")
        .doesNotContain("of-the-server")
        .isEqualTo(refusal(text));
  }

  private String refusal(String text) {
    try {
      throw new AssertionError("accepted: " + ComposeFile.read("text", text, closed));
    } catch (ComposeException refused) {
      return refused.getMessage();
    }
  }

  @Test
  void onlyTheVariablesOfTheOptionsAreKnown() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("shop.yml"),
            "services: {web: {image: a, environment: {A: '${TAG:-none}', B: '${PATH:-none}',"
                + " C: $GIVEN}}}");

    assertThat(ComposeFile.read(file, closed).services().get(0).task().container().env())
        .isEqualTo(Map.of("A", "none", "B", "none", "C", "by-the-program"));
    assertThat(ComposeFile.read(file, open).services().get(0).task().container().env())
        .containsEntry("A", "of-the-server");
  }

  @Test
  void aProgramCannotNameAFile() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("shop.yml"), "services: {web: {image: a, x-program: {jar: data}}}");

    assertThatThrownBy(() -> ComposeFile.programs(List.of(file), closed))
        .hasMessageContaining("without access to files");
  }
}
