package io.swarm4j.compose;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests common idioms in stack files, one per resource file. The service {@code written} uses the
 * idiom, and the service {@code meant} spells out the equivalent. Comments in the file list the
 * expected warnings.
 */
class HabitsTest {
  private static final String WARNING = "# warning: ";

  static Stream<Path> files() throws IOException, URISyntaxException {
    Path folder = Path.of(Objects.requireNonNull(Stack.class.getResource("habits")).toURI());
    try (Stream<Path> found = Files.list(folder)) {
      return found.sorted().toList().stream();
    }
  }

  @ParameterizedTest
  @MethodSource("files")
  void commonSpellingsAreReadLikeTheirCanonicalFormWithTheExpectedWarnings(Path file)
      throws IOException {
    ComposeOptions options =
        ComposeOptions.builder("bakery").environment(Map.of("SHIFT", "night")).build();
    Stack stack = ComposeFile.read(file, options);
    List<String> expected =
        Files.readAllLines(file).stream()
            .filter(line -> line.startsWith(WARNING))
            .map(line -> line.substring(WARNING.length()))
            .toList();

    assertThat(service(stack, "written")).isEqualTo(service(stack, "meant"));
    assertThat(stack.warnings()).hasSameSizeAs(expected);
    assertThat(expected)
        .allSatisfy(text ->
            assertThat(stack.warnings())
                .anySatisfy(warning -> assertThat(warning.toString()).contains(text)));
  }

  /** Returns the service's spec as text, with its name replaced so that specs can be compared. */
  private static String service(Stack stack, String name) {
    return stack.services().stream()
        .filter(service -> service.name().equals("bakery_" + name))
        .map(ServiceSpec::toString)
        .findAny()
        .orElseThrow()
        .replace(name, "it");
  }
}
