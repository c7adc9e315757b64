package io.swarm4j.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;
import org.slf4j.LoggerFactory;

/**
 * Runs a randomized checker in a child JVM that has a {@link PlantedDefect}, until a seed finds the
 * defect. The unchanged code must then pass with that seed.
 *
 * <p>{@code -Dswarm4j.defects.seconds} limits the search for one defect, and {@code
 * -Dswarm4j.defects.only} selects the defects whose names contain a match of a regular expression.
 */
public final class DefectSearch {
  private static final Duration LIMIT =
      Duration.ofSeconds(Long.getLong("swarm4j.defects.seconds", 900));
  private static final String FINDING = "finding.txt";

  /** A randomized checker, which needs a public constructor without parameters. */
  public interface Checker {
    /**
     * Makes one run, and returns the violations. An exception means that the checker has failed,
     * and does not count as a finding.
     *
     * @param folder an empty folder for the run's files
     */
    List<String> check(int seed, Path folder) throws Exception;
  }

  /** Runs one test method in place of a checker, and so ignores the seed. */
  private record TestMethod(String type, String method) implements Checker {
    @Override
    public List<String> check(int seed, Path folder) {
      PostDiscoveryFilter named =
          test ->
              FilterResult.includedIf(
                  test.getSource().orElse(null) instanceof MethodSource source
                      && source.getMethodName().equals(method));
      SummaryGeneratingListener results = new SummaryGeneratingListener();
      LauncherFactory.create(
              LauncherConfig.builder()
                  .enableLauncherSessionListenerAutoRegistration(false)
                  .enableTestExecutionListenerAutoRegistration(false)
                  .build())
          .execute(
              LauncherDiscoveryRequestBuilder.request()
                  .selectors(DiscoverySelectors.selectClass(type))
                  .filters(named)
                  .build(),
              results);
      TestExecutionSummary summary = results.getSummary();
      assertThat(summary.getTestsSucceededCount() + summary.getTestsFailedCount())
          .as("the completed runs of %s", this)
          .isPositive();
      return summary.getFailures().stream().map(failure -> this + " fails").toList();
    }

    @Override
    public String toString() {
      return type + "#" + method;
    }
  }

  private DefectSearch() {}

  /** Returns a checker that runs a test method, for code that no randomized checker reaches. */
  public static Checker test(String type, String method) {
    return new TestMethod(type, method);
  }

  private static String nameOf(Checker checker) {
    return checker instanceof TestMethod ? checker.toString() : checker.getClass().getName();
  }

  private static Checker named(String name) throws ReflectiveOperationException {
    String[] parts = name.split("#", -1);
    return parts.length > 1
        ? test(parts[0], parts[1])
        : Class.forName(name).asSubclass(Checker.class).getConstructor().newInstance();
  }

  /** Returns the defects that the system properties select, which by default are all. */
  public static List<PlantedDefect> selected(List<PlantedDefect> all) {
    String only = System.getProperty("swarm4j.defects.only", "");
    return all.stream().filter(defect -> defect.name().matches(".*(" + only + ").*")).toList();
  }

  /** Asserts that the checker finds the defect, and prints the seed and the time. */
  public static void assertFinds(Checker checker, PlantedDefect defect, Path folder)
      throws Exception {
    Path classes = Files.createDirectory(folder.resolve("classes"));
    defect.compileInto(classes);
    Path output = folder.resolve("output.txt");
    Process search =
        TestJvm.of(DefectSearch.class)
            .options("-ea", "-Xmx1g", "-Dswarm4j.defects.seconds=" + 2 * LIMIT.toSeconds())
            .classPath(classes + File.pathSeparator + System.getProperty("java.class.path"))
            .arguments(nameOf(checker), "" + defect.likelySeed(), folder.toString())
            .process()
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(search.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS))
          .as("whether the checker finds \"%s\" within %s; see %s", defect, LIMIT, output)
          .isTrue();
    } finally {
      search.destroyForcibly().waitFor();
    }
    assertThat(search.exitValue()).as("the exit code of the checker; see %s", output).isZero();

    List<String> finding = Files.readAllLines(folder.resolve(FINDING));
    int seed = Integer.parseInt(finding.get(0));
    assertThat(checker.check(seed, Files.createDirectory(folder.resolve("control"))))
        .as("the violations of the unchanged code with seed %d", seed)
        .isEmpty();
    System.out.println("planted defect \"" + defect + "\": " + finding.get(1));
  }

  /** Tries the likely seed and then all seeds from 1 on, and writes the first finding to a file. */
  public static void main(String[] args) {
    int status = 1;
    try {
      search(named(args[0]), Integer.parseInt(args[1]), Path.of(args[2]));
      status = 0;
    } catch (Exception | AssertionError failure) {
      LoggerFactory.getLogger(DefectSearch.class).error("the checker has failed", failure);
    } finally {
      Runtime.getRuntime().halt(status); // A defect can leave threads that never end.
    }
  }

  private static void search(Checker checker, int likelySeed, Path folder) throws Exception {
    long start = System.nanoTime();
    for (int run = 0; System.nanoTime() - start < LIMIT.toNanos(); run++) {
      int seed = run == 0 ? likelySeed : run;
      if (run > 0 && seed == likelySeed) {
        continue;
      }
      System.out.println("seed " + seed);
      List<String> violations =
          checker.check(seed, Files.createDirectory(folder.resolve("run-" + run)));
      if (!violations.isEmpty()) {
        String summary =
            String.format(
                Locale.ROOT,
                "found with seed %d after %.1f s: %s",
                seed,
                (System.nanoTime() - start) / 1e9,
                violations.get(0).lines().findFirst().orElse(""));
        Files.write(folder.resolve(FINDING), List.of("" + seed, summary));
        return;
      }
    }
    throw new AssertionError("no seed has found the defect");
  }
}
