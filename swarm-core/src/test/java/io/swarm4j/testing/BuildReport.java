package io.swarm4j.testing;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Prints the summary at the end of a build: how many tests ran in all modules, which tests were
 * skipped and why, and which commands run the tiers that this build left out.
 */
public final class BuildReport {
  private static final int DEEPEST_MODULE = 3;
  private static final String ABORTED = "this test needs ";
  private static final Pattern CLASS = Pattern.compile("\\[class:([^\\]]+)\\]");

  private static final Pattern CASE = Pattern.compile("<(testcase|failure|error|skipped)[ />]");
  private static final Pattern OUTPUT = Pattern.compile("(?s)<!\\[CDATA\\[.*?]]>");
  private static final String SLOW =
      "  the static checks and the slow tests, which need only a JDK:  ./mvnw -Pfull verify";
  private static final String INTEGRATION =
      "  the tests that need root, Docker or other programs:           ./mvnw -Pintegration verify";

  private final Map<String, Set<String>> leftOut = new TreeMap<>();
  private final Map<String, Integer> elements = new TreeMap<>();

  private BuildReport() {}

  /**
   * Prints the summary.
   *
   * @param args the root of the checkout, the build folder of each module, and the tier of tests
   *     that ran: {@code fast}, {@code slow} or {@code integration}
   */
  public static void main(String[] args) throws IOException {
    of(Path.of(args[0]), args[1]).print(System.out, args[2]);
  }

  static BuildReport of(Path root, String buildFolder) throws IOException {
    BuildReport report = new BuildReport();
    try (Stream<Path> files = Files.find(root, DEEPEST_MODULE, (file, kind) -> isModule(file))) {
      for (Path module : files.map(Path::getParent).sorted().toList()) {
        report.read(module.resolve(buildFolder));
      }
    }
    return report;
  }

  private static boolean isModule(Path file) {
    return file.endsWith("pom.xml");
  }

  private void read(Path built) throws IOException {
    Path skipped = built.resolve("skipped-tests.txt");
    if (Files.exists(skipped)) {
      Files.readAllLines(skipped).forEach(this::readSkipped);
    }
    Path reports = built.resolve("surefire-reports");
    if (Files.isDirectory(reports)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(reports, "TEST-*.xml")) {
        for (Path file : files) {
          CASE.matcher(OUTPUT.matcher(Files.readString(file)).replaceAll(""))
              .results()
              .forEach(found -> elements.merge(found.group(1), 1, Integer::sum));
        }
      }
    }
  }

  private void readSkipped(String line) {
    int end = line.indexOf("]: ");
    Matcher test = CLASS.matcher(line);
    if (end > 0 && test.find()) {
      String reason = line.substring(end + "]: ".length());
      leftOut
          .computeIfAbsent(
              reason.startsWith(ABORTED) ? reason.substring(ABORTED.length()) : reason,
              key -> new TreeSet<>())
          .add(test.group(1).replaceAll(".*\\.", ""));
    }
  }

  private int count(String element) {
    return elements.getOrDefault(element, 0);
  }

  void print(PrintStream out, String tier) {
    int failed = count("failure") + count("error");
    int skipped = count("skipped");
    int passed = count("testcase") - failed - skipped;
    out.println();
    out.println("Tests: " + passed + " passed, " + failed + " failed, " + skipped + " skipped");
    if (!leftOut.isEmpty()) {
      out.println("These tests were skipped, because this machine lacks something:");
      leftOut.forEach(
          (reason, tests) -> out.println("  " + reason + ": " + String.join(", ", tests)));
    }
    if (!tier.equals("integration")) {
      out.println("This build ran the " + tier + " tests. It left out:");
      if (tier.equals("fast")) {
        out.println(SLOW);
      }
      out.println(INTEGRATION);
      out.println("The command .ci/run all runs everything.");
    }
  }
}
