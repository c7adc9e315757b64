package io.swarm4j.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.swarm4j.testing.TestJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every block of Java in the manual compiles, and its programs print what the manual says.
 *
 * <p>A block either stands verbatim in a sample project or a test, or {@link ExampleCompiler}
 * compiles it by itself. A whole program that is followed by a {@code text} block is also run.
 */
@Tag("slow")
class DocumentedCodeTest {
  private static final Pattern BLOCK = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

  /** Matches a block of Java and the next block, if that one holds text. */
  private static final Pattern BLOCK_WITH_OUTPUT =
      Pattern.compile(
          "```java\n(.*?)```(?:(?:[^`]++|`(?!``))*+```text\n(.*?)```)?", Pattern.DOTALL);

  /** The sources from which the manual may quote verbatim. */
  private static final List<String> SOURCES =
      List.of(
          "src/main/java/io/swarm4j/examples/Hello.java",
          "src/test/java/io/swarm4j/examples",
          "projects",
          "tools/fixtures/spring-mvc-kotlin/src",
          "tools/fixtures/testng/test",
          "../swarm-api/embedded/src/test/java/io/swarm4j/AdmissionTest.java",
          "../swarm-api/jackson/src/test/java/io/swarm4j/jackson/JsonCodecTest.java");

  private static String code;

  @TempDir Path folder;

  @BeforeAll
  static void readSources() throws IOException {
    StringBuilder sources = new StringBuilder();
    for (String place : SOURCES) {
      sources.append(read(Path.of(place)));
    }
    code = unindented(sources.toString());
  }

  /** Returns all pages that show Java code. */
  static List<String> pages() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("../docs"))) {
      List<String> pages = new ArrayList<>(List.of("README.md"));
      for (Path page : files.filter(each -> each.toString().endsWith(".md")).sorted().toList()) {
        if (Files.readString(page).contains("```java")) {
          pages.add(Path.of("..").relativize(page).toString());
        }
      }
      return pages;
    }
  }

  @ParameterizedTest
  @MethodSource("pages")
  void everyBlockIsWholeAndCompiles(String page) throws IOException {
    Matcher blocks = BLOCK.matcher(Files.readString(Path.of("..", page)));
    int count = 0;
    while (blocks.find()) {
      count++;
      String block = blocks.group(1);
      if (!code.contains(unindented(block))) {
        assertThat(ExampleCompiler.compile(block.stripIndent(), folder))
            .as("%s:%n%s", page, block)
            .isEmpty();
      }
      assertThat(block.replace("{", ""))
          .as("with all braces closed")
          .hasSameSizeAs(block.replace("}", ""));
    }
    assertThat(count).isPositive();
  }

  /** Returns the text of a file, or of all Java files below a folder. */
  private static String read(Path source) throws IOException {
    try (Stream<Path> files = Files.walk(source)) {
      StringBuilder code = new StringBuilder();
      for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
        code.append(Files.readString(file));
      }
      return code.toString();
    }
  }

  /** Strips each line, because the manual indents code differently from the sources. */
  private static String unindented(String code) {
    return code.lines().map(String::strip).collect(Collectors.joining("\n", "", "\n"));
  }

  static List<Arguments> programs() throws IOException {
    List<Arguments> programs = new ArrayList<>();
    for (String page : pages()) {
      Matcher block = BLOCK_WITH_OUTPUT.matcher(Files.readString(Path.of("..", page)));
      while (block.find()) {
        String source = block.group(1).stripIndent(); // A block in a list is indented.
        if (block.group(2) != null
            && ExampleCompiler.isWholeFile(source)
            && source.contains("static void main(")) {
          programs.add(arguments(page, ExampleCompiler.className(source), source, block.group(2)));
        }
      }
    }
    return programs;
  }

  @ParameterizedTest(name = "{1} of {0}")
  @MethodSource("programs")
  @Timeout(180)
  void everyProgramPrintsTheOutputShownInTheManual(
      String page, String name, String source, String expected)
      throws IOException, InterruptedException {
    assertThat(ExampleCompiler.compile(source, folder)).as(page).isEmpty();
    Path output = folder.resolve("output.txt");
    Path log = folder.resolve("log.txt");

    Process program =
        TestJvm.of(name)
            .options("-Dlogback.configurationFile=logback.xml") // This one logs to standard error.
            .classPath(folder + File.pathSeparator + System.getProperty("java.class.path"))
            .process()
            .directory(folder.toFile())
            .redirectOutput(output.toFile())
            .redirectError(log.toFile())
            .start();
    try {
      int status = program.waitFor();
      assertThat(status).as("%s of %s:%n%s", name, page, Files.readString(log)).isZero();
    } finally {
      program.descendants().forEach(ProcessHandle::destroyForcibly);
      program.destroyForcibly();
    }

    assertThat(Files.readAllLines(output))
        .as("%s of %s", name, page)
        .containsExactlyInAnyOrderElementsOf(expected.stripIndent().lines().toList());
  }
}
