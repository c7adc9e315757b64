package io.swarm4j.examples.bench;

import io.swarm4j.examples.bench.GrowthMeter.Cost;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;

/**
 * Runs each feature at a usual size and at ten times that size, and reports the ratios of the
 * processor time and of the allocated memory. The system property {@code growth} selects workloads
 * with a regular expression.
 */
final class GrowthBench {
  private static final int FACTOR = 10;
  private static final int TARGET = 12;

  private GrowthBench() {}

  static List<Measurement> run(Extent extent) {
    List<Measurement> rows = new ArrayList<>();
    for (GrowthWorkload workload : GrowthWorkload.values()) {
      if (workload.title().matches(System.getProperty("growth", ".*"))) {
        rows.addAll(measure(workload, extent));
      }
    }
    return rows;
  }

  private static List<Measurement> measure(GrowthWorkload workload, Extent extent) {
    int size = extent.of(workload.size(), 2);
    if (!extent.smallest()) {
      workload.run(FACTOR * size); // This is the warm-up.
    }
    List<Map<String, Cost>> small = new ArrayList<>();
    List<Map<String, Cost>> large = new ArrayList<>();
    for (int i = 0; i < extent.samples(); i++) {
      small.add(workload.run(size));
      large.add(workload.run(FACTOR * size));
    }
    List<Measurement> rows = new ArrayList<>();
    for (String step : small.getFirst().keySet()) {
      double[] ratios = new double[small.size()];
      Arrays.setAll(ratios, i -> millis(large.get(i), step) / millis(small.get(i), step));
      double megabytes = median(large, step, Cost::megabytes);
      String details =
          "memory "
              + Measurement.rounded(megabytes / median(small, step, Cost::megabytes))
              + " times; "
              + Measurement.rounded(median(large, step, Cost::millis))
              + " ms and "
              + Measurement.rounded(megabytes)
              + " MB for "
              + FACTOR * size;
      rows.add(
          new Measurement(
              "growth: " + workload.title() + ", " + step,
              "times",
              ratios,
              false,
              TARGET,
              details));
    }
    return rows;
  }

  private static double millis(Map<String, Cost> run, String step) {
    return Objects.requireNonNull(run.get(step)).millis();
  }

  private static double median(
      List<Map<String, Cost>> runs, String step, ToDoubleFunction<Cost> part) {
    return Median.of(runs.stream().map(run -> run.get(step)).mapToDouble(part).toArray());
  }
}
