package io.swarm4j.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that each class name in the pages for maintainers refers to exactly one existing class.
 */
class DocumentedClassesTest {
  private static final Path ROOT = Path.of("..");

  /** Matches a class name in backticks, optionally qualified with the end of its package name. */
  private static final Pattern CLASS = Pattern.compile("`((?:[a-z0-9]+\\.)*[A-Z][a-z]\\w*)`");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "contributors/architecture",
        "contributors/protocols",
        "contributors/formats",
        "guarantees"
      })
  void thePageNamesClassesThatExist(String page) throws IOException {
    assertEachIsOneFile(Files.readString(ROOT.resolve("docs/" + page + ".md")), sources());
  }

  @Test
  void theChecklistForANewFieldNamesClassesThatExist() throws IOException {
    assertEachIsOneFile(section("changing-code", "Add a field"), sources());
  }

  @Test
  void theChecksOfTheGuaranteesNameClassesThatExist() throws IOException {
    List<Path> sources = sources();
    // The simulator's scenarios check many guarantees, although they are no test classes.
    for (Path scenario :
        filesBelow(ROOT.resolve("swarm-api/embedded/src/test/java/io/swarm4j/sim"), ".java")) {
      if (sources.stream().noneMatch(known -> known.endsWith(scenario.getFileName()))) {
        sources.add(scenario);
      }
    }
    assertEachIsOneFile(section("tests", "What checks each guarantee"), sources);
  }

  private static String section(String page, String heading) throws IOException {
    String text = Files.readString(ROOT.resolve("docs/contributors/" + page + ".md"));
    return Stream.of(text.split("\n## "))
        .filter(section -> section.startsWith(heading))
        .findFirst()
        .orElseThrow();
  }

  private static void assertEachIsOneFile(String text, List<Path> sources) {
    assertThat(CLASS.matcher(text).results().map(found -> found.group(1)).distinct())
        .isNotEmpty()
        .allSatisfy(name -> {
          String file = name.replace('.', '/') + ".java";
          assertThat(sources.stream().filter(path -> path.endsWith(file))).as(name).hasSize(1);
        });
  }

  /** Returns the main and test source files of all artifacts. */
  private static List<Path> sources() throws IOException {
    List<Path> sources = new ArrayList<>();
    for (Path artifact : artifacts()) {
      sources.addAll(filesBelow(artifact.resolve("src/main/java"), ".java"));
      sources.addAll(filesBelow(artifact.resolve("src/test/java"), "Test.java"));
    }
    return sources;
  }

  private static List<Path> artifacts() throws IOException {
    return Pattern.compile("<module>(swarm-.+)</module>")
        .matcher(Files.readString(ROOT.resolve("pom.xml")))
        .results()
        .map(module -> ROOT.resolve(module.group(1)))
        .toList();
  }

  private static List<Path> filesBelow(Path folder, String ending) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(file -> file.toString().endsWith(ending)).toList();
    }
  }
}
