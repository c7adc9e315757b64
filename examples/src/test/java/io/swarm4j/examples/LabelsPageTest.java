package io.swarm4j.examples;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@code docs/labels.md} and {@code docs/contributors/labels.md} together list exactly
 * the labels that the code has. The test finds the labels in the main sources, so it also notices a
 * label that a new class keeps to itself.
 */
class LabelsPageTest {
  private static final Path ROOT = Path.of("..");

  /** The strings that look like labels, but are not. */
  private static final Set<String> OTHER_NAMES =
      Set.of(
          // System properties
          "swarm4j.coverage",
          "swarm4j.debug",
          "swarm4j.helper-image",
          "swarm4j.kafka.banner",
          "swarm4j.kafka.tool",
          "swarm4j.reports",
          "swarm4j.seed",
          "swarm4j.tls.provider",
          // Entries of JUnit's reports
          "swarm4j.report",
          "swarm4j.timeline",
          // The host in the names of built images
          "swarm4j.invalid",
          // An option of networks
          "swarm4j.config-from",
          // Parameters for Ratis
          "swarm4j.appenders",
          "swarm4j.network",
          "swarm4j.threads",
          // The server's jar, and a filter of the scheduler
          "swarm4j.jar",
          "swarm4j.volume-home");

  private static final Pattern MODULE = Pattern.compile("<module>(swarm-.+)</module>");
  private static final Pattern LITERAL = Pattern.compile("\"(swarm4j\\.[a-z][a-z0-9.-]*)\"");
  private static final Pattern CONSTANT = Pattern.compile("String (\\w+) =\\s+\"([^\"]*)\";");

  /** Matches a constant with a suffix, as in {@code KIND + ".version"}. */
  private static final Pattern EXTENDED = Pattern.compile("\\b([A-Z_]+) \\+ \"([a-z0-9.-]+)\"");

  /** Matches a call of a {@code LabelReader}, whose first argument is a literal or a constant. */
  private static final Pattern READ =
      Pattern.compile("\\.(?:read|choice|flag|number|time)\\(\\s*(?:\"([^\"]+)\"|([A-Z_]+))[,)]");

  private static final Pattern READER = Pattern.compile("new LabelReader\\([^,]+,\\s+(\\w+),");
  private static final Pattern ROW = Pattern.compile("(?m)^\\| `(swarm4j\\.[^`]+)` \\|(.*)");

  @Test
  void thePagesListEachLabelOfTheCodeOnce() throws IOException {
    Set<String> names = new TreeSet<>();
    for (Path file : mainSources()) {
      // This charset is the cheapest to decode, and all labels are ASCII.
      String source = Files.readString(file, ISO_8859_1);
      if (source.contains("\"swarm4j.")) {
        names.addAll(namesIn(source));
      }
    }
    assertThat(names).containsAll(OTHER_NAMES);
    names.removeAll(OTHER_NAMES);
    // A prefix remains only if none of its labels was found, and then fails the test.
    List<String> labels = names.stream().filter(name -> !isPrefixOfAnother(name, names)).toList();

    assertThat(rows().stream().map(row -> row.group(1)))
        .as("the rows of both labels.md; add a string that is not a label to OTHER_NAMES")
        .containsExactlyInAnyOrderElementsOf(labels);
  }

  @Test
  void eachRowLinksToAnExplanation() throws IOException {
    assertThat(rows().stream().map(MatchResult::group))
        .isNotEmpty()
        .allMatch(row -> row.contains("]("), "has a link");
  }

  private static List<MatchResult> rows() throws IOException {
    String setByUsers = Files.readString(ROOT.resolve("docs/labels.md"));
    String setBySwarm = Files.readString(ROOT.resolve("docs/contributors/labels.md"));
    return matches(ROW, setByUsers + setBySwarm);
  }

  /** Returns the names and prefixes below {@code swarm4j} that a source file spells or builds. */
  private static List<String> namesIn(String source) {
    Map<String, String> constants = new HashMap<>();
    matches(CONSTANT, source).forEach(found -> constants.put(found.group(1), found.group(2)));
    List<String> names = new ArrayList<>();
    matches(LITERAL, source).forEach(found -> names.add(found.group(1)));
    for (MatchResult found : matches(EXTENDED, source)) {
      names.add(constants.get(found.group(1)) + found.group(2));
    }
    for (MatchResult reader : matches(READER, source)) {
      for (MatchResult read : matches(READ, source)) {
        String name = read.group(1) == null ? constants.get(read.group(2)) : read.group(1);
        names.add(constants.get(reader.group(1)) + name);
      }
    }
    return names.stream().filter(name -> name.startsWith("swarm4j.")).toList();
  }

  private static boolean isPrefixOfAnother(String name, Set<String> names) {
    return name.endsWith(".")
        && names.stream().anyMatch(other -> other.startsWith(name) && !other.equals(name));
  }

  /** Returns the sources of all artifacts but the starter, whose names are Spring properties. */
  private static List<Path> mainSources() throws IOException {
    List<Path> sources = new ArrayList<>();
    for (MatchResult module : matches(MODULE, Files.readString(ROOT.resolve("pom.xml")))) {
      Path folder = ROOT.resolve(module.group(1)).resolve("src/main/java");
      if (Files.isDirectory(folder) && !module.group(1).equals("swarm-api/spring-boot")) {
        try (Stream<Path> files = Files.walk(folder)) {
          files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
        }
      }
    }
    return sources;
  }

  private static List<MatchResult> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().toList();
  }
}
