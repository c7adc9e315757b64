package io.swarm4j.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The Javadoc of the packages that users call is complete, and its examples compile. {@link
 * ManualTest} checks its references to the manual.
 */
@Tag("slow")
class JavadocTest {
  private static final List<String> PACKAGES =
      List.of(
          "swarm-core/src/main/java/io/swarm4j/model",
          "swarm-core/src/main/java/io/swarm4j/agent/jvm",
          "swarm-api/embedded/src/main/java/io/swarm4j",
          "swarm-api/node/src/main/java/io/swarm4j/node",
          "swarm-api/junit/src/main/java/io/swarm4j/junit",
          "swarm-api/spring-boot/src/main/java/io/swarm4j/spring");

  private static final Pattern EXAMPLE =
      Pattern.compile("(?s)<pre>\\{@code\n(.*?)}</pre>|<pre>\n(.*?)</pre>");

  @TempDir Path classes;

  static List<Path> sources() throws IOException {
    List<Path> sources = new ArrayList<>();
    for (String folder : PACKAGES) {
      try (Stream<Path> files = Files.list(Path.of("..", folder))) {
        files.filter(file -> file.toString().endsWith(".java")).sorted().forEach(sources::add);
      }
    }
    return sources;
  }

  static List<Path> sourcesWithExamples() throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path source : sources()) {
      if (!examplesIn(source).isEmpty()) {
        found.add(source);
      }
    }
    return found;
  }

  private static List<String> examplesIn(Path source) throws IOException {
    String text = Files.readString(source).replaceAll("(?m)^ *\\* ?", "");
    return EXAMPLE
        .matcher(text)
        .results()
        .map(found -> found.group(1) != null ? found.group(1) : unescaped(found.group(2)))
        .toList();
  }

  private static String unescaped(String html) {
    return html.replace("&#64;", "@")
        .replace("&lt;", "<")
        .replace("&gt;", ">")
        .replace("&amp;", "&");
  }

  @Test
  void everyPublicTypeAndMemberIsDocumented() throws IOException {
    assertThat(ExampleCompiler.doclint(sources(), classes)).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("sourcesWithExamples")
  void everyExampleCompiles(Path source) throws IOException {
    for (String example : examplesIn(source)) {
      assertThat(ExampleCompiler.compile(example, classes)).as("%s%n%s", source, example).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Swarm",
        "Services",
        "ServiceSpec",
        "JvmTask",
        "Workers",
        "Records",
        "Faults",
        "SwarmNode",
        "SwarmNodeBuilder",
        "SwarmTest",
        "SpringSwarmTest",
        "Singleton",
        "Sharded",
        "Cron",
        "Job"
      })
  void eachEntryTypeHasAnExample(String type) throws IOException {
    assertThat(sourcesWithExamples()).anyMatch(source -> source.endsWith(type + ".java"));
  }
}
