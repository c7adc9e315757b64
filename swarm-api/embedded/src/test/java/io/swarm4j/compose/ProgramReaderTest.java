package io.swarm4j.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgramReaderTest {
  private static final ComposeOptions OPTIONS =
      ComposeOptions.builder("s").environment(Map.of("TAG", "7")).build();

  @TempDir Path folder;

  private Path file(String text) throws IOException {
    return java.nio.file.Files.writeString(folder.resolve("c.yml"), text);
  }

  @Test
  void servicesNameTheProgramsOfTheirImages() throws IOException {
    Path file =
        file(
            """
            services:
              orders:
                image: orders:${TAG}
                x-program: {jar: "target/orders-${TAG}.jar", jvm_options: -Xmx64m -ea, java_home: jdk}
              db:
                image: h2
                x-program: {main: org.h2.tools.Server, class_path: [lib/*], external_names: true}
              cache:
                image: redis
                x-program: {command: "redis-server --bind $${address}"}
              web: {image: nginx}
            """);

    assertThat(ComposeFile.programs(List.of(file), OPTIONS))
        .isEqualTo(
            Map.of(
                "orders:7",
                Program.jar(folder.resolve("target/orders-7.jar"))
                    .withJvmOptions("-Xmx64m", "-ea")
                    .withJavaHome(folder.resolve("jdk")),
                "h2",
                Program.main("org.h2.tools.Server")
                    .withClassPath(folder.resolve("lib/*"))
                    .withExternalNames(true),
                "redis",
                Program.command("redis-server", "--bind", "${address}")));
    assertThat(ComposeFile.read(file, OPTIONS).warnings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a: {image: a, x-program: {}}                                 | services.a.x-program: x-program needs exactly one of jar, main and command
          a: {image: a, x-program: {jar: a.jar, main: A}}              | x-program needs exactly one of
          a: {image: a, x-program: {jar: a.jar, options: x}}           | x-program.options: unknown key; write one of
          a: {image: a, x-program: {command: x, jvm_options: -ea}}     | defined by jar or main
          a: {image: a, x-program: {jar: a.jar, class_path: b.jar}}    | defined by main
          a: {image: a, x-program: {command: []}}                      | write a command
          a: {image: a, x-program: {main: A, external_names: perhaps}} | x-program.external_names
          a: {x-program: {jar: a.jar}}                                 | the service has no image; add the key image
          a: {image: a, x-program: {main: A}}, b: {image: a, x-program: {main: B}} | services.b.x-program: another service defines a different program
          """)
  void aWrongProgramIsRefusedWithItsPlace(String services, String message) throws IOException {
    Path file = file("services: {" + services + "}");

    assertThatThrownBy(() -> ComposeFile.programs(List.of(file), OPTIONS))
        .isInstanceOf(ComposeException.class)
        .hasMessageContaining("c.yml:1:")
        .hasMessageContaining(message);
  }
}
