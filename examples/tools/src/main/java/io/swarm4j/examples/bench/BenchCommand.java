package io.swarm4j.examples.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code bench} command. It runs benchmarks and compares the results with their targets. */
@Command(
    name = "bench",
    mixinStandardHelpOptions = true,
    description =
        "Runs benchmarks of Swarm4J and compares the results with their targets. Without a name, it"
            + " runs all benchmarks except cluster, docker, failover, footprint, growth, handover,"
            + " jvm-update, long-queue, loss-drain, member, new-node, node, queue, sessions and usage.")
public final class BenchCommand implements Callable<Integer> {
  private static final Logger LOG = LoggerFactory.getLogger(BenchCommand.class);

  @Parameters(
      description =
          "Benchmarks to run: start, create, scale, place, place-large, heap, logs, commit,"
              + " transact, read, cluster, snapshot, failover, handover, member, sessions, lb,"
              + " health, dns, api, metrics, scopes, growth, queue, long-queue, usage, kernel, update, jvm-update, move, loss, loss-drain,"
              + " sim-case, sim-day, sim-large, node, new-node, footprint, docker.")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--samples",
      description =
          "Number of samples of each measurement, not counting the warm-up (default:"
              + " ${DEFAULT-VALUE}).")
  private int samples = 5;

  @Option(
      names = "--smallest",
      description =
          "Takes one sample with the smallest possible swarm. This checks that a benchmark works,"
              + " but does not measure speed. Without a name, it runs every benchmark.")
  private boolean smallest;

  @Option(
      names = "--json",
      description = "Also writes the results to this file, as one JSON object per line.")
  private @Nullable Path json;

  @Option(
      names = "--page",
      description =
          "Also updates the table of results and its chart in this Markdown file, such as"
              + " docs/performance.md.")
  private @Nullable Path page;

  @Override
  public Integer call() throws IOException {
    List<String> known = Stream.of(Benchmark.values()).map(Benchmark::title).toList();
    for (String name : names) {
      if (!known.contains(name)) {
        System.err.println(
            "bench: there is no benchmark '" + name + "'; choose from " + String.join(", ", known));
        return 2;
      }
    }
    List<Benchmark> chosen = choose(names, smallest);
    List<String> obstacles = missingPrerequisites(chosen, Benchmark::missing);
    if (!obstacles.isEmpty()) {
      obstacles.forEach(System.err::println);
      return 2;
    }
    if (smallest) {
      System.err.println(
          "bench: --smallest only checks that the benchmarks work; ignore the results, the targets"
              + " and the sizes in the names");
    }
    Extent extent = smallest ? new Extent(1, true) : new Extent(samples, false);
    List<Measurement> figures = new ArrayList<>();
    boolean failed = false;
    for (Benchmark benchmark : chosen) {
      try {
        for (Measurement measurement : benchmark.run(extent)) {
          System.out.println(measurement.line());
          figures.add(measurement);
          if (!Double.isFinite(measurement.median())) {
            throw new IllegalStateException("the result printed above is not a finite number");
          }
        }
      } catch (RuntimeException failure) {
        LOG.debug("bench {} failed", benchmark.title(), failure);
        System.err.println("bench " + benchmark.title() + " failed: " + reason(failure));
        failed = true;
      }
    }
    if (json != null) {
      Files.write(json, figures.stream().map(Measurement::json).toList());
    }
    if (page != null) {
      FiguresPage.update(page, figures, LocalDate.now(ZoneOffset.UTC));
      System.out.println(FiguresPage.machine());
    }
    return failed ? 1 : 0;
  }

  /**
   * Returns the benchmarks with the given names. If no name is given, returns the benchmarks that
   * run by default.
   *
   * @param smallest whether the {@code --smallest} option was given. An empty list of names then
   *     selects all benchmarks
   */
  static List<Benchmark> choose(List<String> names, boolean smallest) {
    return Stream.of(Benchmark.values())
        .filter(each ->
            names.isEmpty() ? smallest || !each.isOnRequest() : names.contains(each.title()))
        .toList();
  }

  /** Returns the first message in a chain of exceptions that does more than repeat its cause. */
  static String reason(Throwable failure) {
    String message = failure.getMessage();
    Throwable cause = failure.getCause();
    if (cause != null && (message == null || message.equals(cause.toString()))) {
      return reason(cause);
    }
    return message == null ? failure.getClass().getSimpleName() : message;
  }

  /**
   * Returns the error lines for the chosen benchmarks whose prerequisites are missing, or an empty
   * list if all can run. This is checked before any benchmark starts, because a missing result
   * might otherwise be noticed only an hour later.
   */
  static List<String> missingPrerequisites(
      List<Benchmark> chosen, Function<Benchmark, List<String>> missing) {
    List<String> lines = new ArrayList<>();
    List<String> fit = new ArrayList<>();
    for (Benchmark each : chosen) {
      if (missing.apply(each).isEmpty()) {
        fit.add(each.title());
      } else {
        lines.add("bench " + each.title() + ": needs " + String.join(", ", missing.apply(each)));
      }
    }
    if (!lines.isEmpty() && !fit.isEmpty()) {
      lines.add(
          "bench: no benchmark was started; install what is missing, or run only these benchmarks: "
              + String.join(" ", fit));
    }
    return lines;
  }
}
