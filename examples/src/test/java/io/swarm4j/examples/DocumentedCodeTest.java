package io.swarm4j.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The code that the documentation shows is code that is compiled and run here. */
class DocumentedCodeTest {
  private static final Pattern BLOCK = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

  private static final String TESTS = "examples/src/test/java/io/swarm4j/examples/";

  /** Where the code of a page is compiled; several places are separated by spaces. */
  private static final Map<String, String> SOURCES =
      Map.ofEntries(
          Map.entry(
              "README.md",
              "examples/src/main/java/io/swarm4j/examples/Hello.java examples/projects "
                  + TESTS
                  + "ScopesPageTest.java"),
          Map.entry(
              "docs/admission.md",
              "swarm-api/embedded/src/test/java/io/swarm4j/AdmissionTest.java"),
          Map.entry("docs/availability.md", TESTS + "AvailabilityTest.java"),
          Map.entry("docs/callers.md", TESTS + "ServerSnippets.java"),
          Map.entry("docs/cluster.md", "examples/projects/cluster"),
          Map.entry("docs/workers.md", "examples/projects/cluster"),
          Map.entry("docs/compose.md", TESTS + "ServerSnippets.java"),
          Map.entry("docs/docker-cli.md", TESTS + "ServerSnippets.java"),
          Map.entry("docs/docker.md", TESTS + "ServerSnippets.java"),
          Map.entry("docs/embedding.md", TESTS + "EmbeddingTest.java"),
          Map.entry("docs/extending.md", TESTS + "ExtendingTest.java"),
          Map.entry("docs/first-steps.md", "examples/projects"),
          Map.entry("docs/usage.md", TESTS + "ServerSnippets.java"),
          Map.entry("docs/metrics.md", TESTS + "ServerSnippets.java"),
          Map.entry("docs/networking.md", TESTS + "ServerSnippets.java"),
          Map.entry("docs/placement.md", TESTS + "PlacementTest.java"),
          Map.entry("docs/platforms.md", "examples/projects/platform"),
          Map.entry("docs/processes.md", TESTS + "ServerSnippets.java"),
          Map.entry(
              "docs/records.md",
              "swarm-api/jackson/src/test/java/io/swarm4j/jackson/JsonCodecTest.java"),
          Map.entry("docs/releases.md", TESTS + "ReleasesTest.java"),
          Map.entry("docs/replication.md", TESTS + "ServerSnippets.java"),
          Map.entry("docs/scopes.md", TESTS + "ScopesPageTest.java"),
          Map.entry("docs/simulation.md", TESTS + "SimulationTest.java"),
          Map.entry("docs/stand-ins.md", TESTS + "Memcached.java"),
          Map.entry("docs/testing.md", "examples/projects/services"));

  /** All pages that show code. */
  static List<String> pages() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("../docs"))) {
      List<String> pages = new ArrayList<>(List.of("README.md"));
      for (Path page : files.filter(each -> each.toString().endsWith(".md")).sorted().toList()) {
        if (Files.readString(page).contains("```java")) {
          pages.add("docs/" + page.getFileName());
        }
      }
      return pages;
    }
  }

  @ParameterizedTest
  @MethodSource("pages")
  void everyBlockStandsInTheSource(String page) throws IOException {
    assertThat(SOURCES).containsKey(page);
    Path root = Path.of("..");
    StringBuilder sources = new StringBuilder();
    for (String place : SOURCES.get(page).split(" ")) {
      sources.append(read(root.resolve(place)));
    }
    String code = unindented(sources.toString());
    Matcher blocks = BLOCK.matcher(Files.readString(root.resolve(page)));
    int count = 0;
    while (blocks.find()) {
      count++;
      assertThat(code).contains(unindented(blocks.group(1)));
    }
    assertThat(count).isPositive();
  }

  /** A file, or all files of Java in a folder. */
  private static String read(Path source) throws IOException {
    try (Stream<Path> files = Files.walk(source)) {
      StringBuilder code = new StringBuilder();
      for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
        code.append(Files.readString(file));
      }
      return code.toString();
    }
  }

  /** The lines without leading blanks: in the text they are indented differently. */
  private static String unindented(String code) {
    return code.lines().map(String::strip).collect(Collectors.joining("\n", "", "\n"));
  }

  @Test
  @Timeout(60)
  void theExampleOfTheReadmePrintsAGreetingForEachNode() throws Exception {
    ByteArrayOutputStream output = new ByteArrayOutputStream();

    PrintStream before = System.out;
    System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
    try {
      Hello.main(new String[0]);
    } finally {
      System.setOut(before);
    }

    List<String> lines = output.toString(StandardCharsets.UTF_8).lines().toList();
    assertThat(lines)
        .containsExactlyInAnyOrder("hello from web.1", "hello from web.2", "hello from web.3");
  }
}
