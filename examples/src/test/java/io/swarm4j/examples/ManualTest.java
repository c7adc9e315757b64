package io.swarm4j.examples;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that every page of the manual can be found, and that no link is broken. This includes the
 * references to the manual in Javadoc, messages and scripts, and the overview of the Javadoc.
 */
class ManualTest {
  private static final Path ROOT = Path.of("..");
  private static final Path DOCS = ROOT.resolve("docs");

  /** The folders with the project's files. Other folders may belong to an IDE. */
  private static final Pattern PROJECT_FOLDER =
      Pattern.compile("docs|examples|swarm-.*|\\.ci|\\.github");

  private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)#]*)(?:#([^)]*))?\\)");

  /** Matches the path of a page from the root of the repository, with an optional anchor. */
  private static final Pattern REFERENCE = Pattern.compile("(docs/[\\w/-]+\\.md)(?:#([\\w-]+))?");

  private static final Pattern HEADING = Pattern.compile("^#+ (.*)", Pattern.MULTILINE);
  private static final Pattern TYPE = Pattern.compile("\\{@link ([\\w.]+)}");

  /** Matches a number with its unit, if it has one. */
  private static final Pattern FIGURE =
      Pattern.compile("\\b\\d+(?:[,.]\\d+)*(?: (?:\\w+/s|m?s|Mi?B)\\b)?");

  /** The rows of performance.md from which the README takes its figures, in the README's order. */
  private static final List<String> HEADLINE_SOURCES =
      List.of(
          "docker-starts: new JVM to first answer",
          "docker: update 50 replicas",
          "footprint: manager and engine",
          "start: builder to first RUNNING",
          "scale: 10k replicas, 1k nodes",
          "cluster: writes/s at the leader, window 64, warm",
          "cluster: write latency at a follower, warm",
          "failover: kill to next write",
          "queue, 3 members",
          "sessions: 5,000 workers, leader's resident memory");

  @Test
  void everyLinkLeadsToAFileAndOneOfItsHeadings() throws IOException {
    assertThat(brokenLinks(ROOT)).isEmpty();
  }

  @Test
  void everyReferenceInSourcesAndScriptsLeadsToAPageAndOneOfItsHeadings() throws IOException {
    assertThat(brokenReferences(ROOT)).isEmpty();
  }

  @Test
  void theContentsListEveryPage() throws IOException {
    String contents = Files.readString(DOCS.resolve("README.md"));

    assertThat(filesBelow(DOCS))
        .map(file -> DOCS.relativize(file).toString().replace('\\', '/'))
        .filteredOn(name -> name.endsWith(".md") && !name.equals("README.md"))
        .isNotEmpty()
        .allMatch(page -> contents.contains("](" + page + ")"), "is listed in the contents");
  }

  @Test
  void theIndexOfTheExamplesListsEverySampleAndFixture() throws IOException {
    String index = Files.readString(Path.of("README.md"));

    for (String folder : List.of("projects", "tools/fixtures")) {
      assertThat(entries(Path.of(folder)))
          .filteredOn(project -> Files.exists(project.resolve("pom.xml")))
          .isNotEmpty()
          .allMatch(
              project -> index.contains("](" + folder + "/" + name(project) + ")"),
              "is listed in the index");
    }
  }

  @Test
  void theTutorialOnAFirstTestShowsTheFilesOfItsSample() throws IOException {
    Path sample = Path.of("projects/first-test");

    assertThat(Files.readString(DOCS.resolve("first-container-test.md")))
        .contains(Files.readString(sample.resolve("shop.yml")))
        .contains(Files.readString(sample.resolve("src/test/java/DatabaseIT.java")));
  }

  @Test
  void theFiguresOfTheReadmeAreThoseOfThePerformancePage() throws IOException {
    List<String> measured = Files.readAllLines(DOCS.resolve("performance.md"));
    List<String> headlines =
        Files.readAllLines(ROOT.resolve("README.md")).stream()
            .dropWhile(line -> !line.equals("| measurement | result |"))
            .takeWhile(line -> !line.isEmpty())
            .skip(2)
            .toList();

    assertThat(headlines).hasSameSizeAs(HEADLINE_SOURCES);
    for (int i = 0; i < headlines.size(); i++) {
      String start = "| " + HEADLINE_SOURCES.get(i) + " |";
      String source = measured.stream().filter(row -> row.startsWith(start)).findFirst().orElse("");
      String[] shown = figures(headlines.get(i));

      assertThat(figures(source))
          .as("the row %s of performance.md", start)
          .startsWith(shown[0])
          .containsSubsequence(shown);
    }
  }

  /** Returns the numbers of a table's row with their units, without those of the first cell. */
  private static String[] figures(String row) {
    String results = row.substring(row.indexOf('|', 1) + 1);
    return FIGURE.matcher(results).results().map(MatchResult::group).toArray(String[]::new);
  }

  @Test
  void theJavadocOverviewNamesTwentyPublicTypes() throws IOException {
    String overview = Files.readString(ROOT.resolve(".ci/site-files/overview.html"));
    List<String> types = TYPE.matcher(overview).results().map(link -> link.group(1)).toList();
    List<Path> files = projectFiles(ROOT);

    assertThat(types).hasSize(20).doesNotHaveDuplicates();
    for (String type : types) {
      String source = "src/main/java/" + type.replace('.', '/') + ".java";
      assertThat(files.stream().filter(file -> file.endsWith(source)))
          .as("the source of %s", type)
          .singleElement()
          .satisfies(file -> assertThat(Files.readString(file)).contains("\npublic "));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"gone.md", "more/page.md#gone", "more/page.md#twice", "more/page.md#code"})
  void aMissingOrAmbiguousTargetIsReported(String target, @TempDir Path root) throws IOException {
    Path docs = Files.createDirectories(root.resolve("docs/more")).getParent();
    Files.writeString(
        docs.resolve("more/page.md"),
        "# Once\n## Twice\n## Twice\n```\n# code\n```\n[good](#once) [bad](../" + target + ")");
    Files.writeString(
        Files.createDirectory(root.resolve(".ci")).resolve("script"),
        String.join(" docs/", "# See", "more/page.md#once", target));

    assertThat(brokenLinks(root)).singleElement().asString().contains(target);
    assertThat(brokenReferences(root)).singleElement().asString().contains(target);
  }

  private static List<String> brokenLinks(Path root) throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : projectFiles(root).stream().filter(file -> isPage(root, file)).toList()) {
      Matcher link = LINK.matcher(prose(page));
      while (link.find()) {
        Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
        problem(target, link.group(2))
            .ifPresent(problem -> broken.add(page + ": " + link.group() + " " + problem));
      }
    }
    return broken;
  }

  private static List<String> brokenReferences(Path root) throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path file : projectFiles(root).stream().filter(each -> !isPage(root, each)).toList()) {
      // This charset accepts all bytes, so binary resources need no special treatment.
      Matcher reference = REFERENCE.matcher(Files.readString(file, ISO_8859_1));
      while (reference.find()) {
        problem(root.resolve(reference.group(1)), reference.group(2))
            .ifPresent(problem -> broken.add(file + ": " + reference.group() + " " + problem));
      }
    }
    return broken;
  }

  /** Returns what is wrong with a link to the file. The anchor is null if the link has none. */
  private static Optional<String> problem(Path target, String anchor) throws IOException {
    if (!Files.exists(target)) {
      return Optional.of("leads to no file");
    }
    int headings = anchor == null ? 1 : Collections.frequency(anchors(target), anchor);
    return headings == 1 ? Optional.empty() : Optional.of("matches " + headings + " headings");
  }

  /** Returns whether the file is a Markdown page for readers, as opposed to a resource. */
  private static boolean isPage(Path root, Path file) {
    return file.toString().endsWith(".md")
        && !root.relativize(file).toString().matches(".*[/\\\\]src[/\\\\].*");
  }

  private static String prose(Path page) throws IOException {
    return Files.readString(page).replaceAll("(?s)```.*?```", "");
  }

  private static List<String> anchors(Path page) throws IOException {
    return HEADING
        .matcher(prose(page))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\w -]", "").replace(' ', '-'))
        .toList();
  }

  private static List<Path> projectFiles(Path root) throws IOException {
    List<Path> files = new ArrayList<>();
    for (Path entry : entries(root)) {
      if (Files.isRegularFile(entry) || PROJECT_FOLDER.matcher(name(entry)).matches()) {
        files.addAll(filesBelow(entry));
      }
    }
    return files;
  }

  /** Returns the file itself, or the files below a folder without build output and logs. */
  private static List<Path> filesBelow(Path path) throws IOException {
    if (name(path).equals("target") || name(path).endsWith(".log")) {
      return List.of();
    }
    if (!Files.isDirectory(path)) {
      return List.of(path);
    }
    List<Path> files = new ArrayList<>();
    for (Path entry : entries(path)) {
      files.addAll(filesBelow(entry));
    }
    return files;
  }

  private static List<Path> entries(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.sorted().toList();
    }
  }

  private static String name(Path path) {
    return path.getFileName().toString();
  }
}
