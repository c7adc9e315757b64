package io.swarm4j.examples.bench;

import java.util.stream.DoubleStream;

/** Computes the medians that the benchmarks report. */
final class Median {
  private Median() {}

  /** Returns the middle sample, or the mean of the two middle samples if their number is even. */
  static double of(DoubleStream samples) {
    double[] sorted = samples.sorted().toArray();
    int middle = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
  }

  static double of(double[] samples) {
    return of(DoubleStream.of(samples));
  }
}
