package io.swarm4j.testing;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a build tells at its end about the tests of all modules: which were left out and why. */
public final class BuildReport {
  private static final int DEEPEST_MODULE = 3;
  private static final String ABORTED = "this test needs ";
  private static final Pattern CLASS = Pattern.compile("\\[class:([^\\]]+)\\]");

  private final Map<String, Set<String>> leftOut = new TreeMap<>();

  private BuildReport() {}

  /**
   * Prints it.
   *
   * @param args the root of the checkout, and the name of the modules' build folders
   */
  public static void main(String[] args) throws IOException {
    of(Path.of(args[0]), args[1]).print(System.out);
    if (System.getenv("CI") == null) {
      System.out.println(
          "The tests that need root, Docker, a browser or other programs: ./mvnw -Pintegration verify");
    }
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

  void print(PrintStream out) {
    if (!leftOut.isEmpty()) {
      out.println("Tests that were left out, by what this machine lacks:");
      leftOut.forEach(
          (reason, tests) -> out.println("  " + reason + ": " + String.join(", ", tests)));
    }
  }
}
