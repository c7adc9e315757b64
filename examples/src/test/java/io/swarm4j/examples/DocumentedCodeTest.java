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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The code that the documentation shows is code that is compiled and run here. */
class DocumentedCodeTest {
  private static final Pattern BLOCK = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

  /** Where the code of the manual is compiled. */
  private static final List<String> SOURCES =
      List.of(
          "src/main/java/io/swarm4j/examples/Hello.java",
          "src/test/java/io/swarm4j/examples",
          "projects",
          "../swarm-api/embedded/src/test/java/io/swarm4j/AdmissionTest.java",
          "../swarm-api/jackson/src/test/java/io/swarm4j/jackson/JsonCodecTest.java");

  private static String code;

  @BeforeAll
  static void readSources() throws IOException {
    StringBuilder sources = new StringBuilder();
    for (String place : SOURCES) {
      sources.append(read(Path.of(place)));
    }
    code = unindented(sources.toString());
  }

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
  void everyBlockIsWholeAndStandsInTheSource(String page) throws IOException {
    Matcher blocks = BLOCK.matcher(Files.readString(Path.of("..", page)));
    int count = 0;
    while (blocks.find()) {
      count++;
      String block = blocks.group(1);
      assertThat(code.contains(unindented(block))).as("compiled:%n%s", block).isTrue();
      assertThat(block.replace("{", ""))
          .as("with all braces closed")
          .hasSameSizeAs(block.replace("}", ""));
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
