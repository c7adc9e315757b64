package io.swarm4j.examples.bench;

/**
 * The size of a benchmark run.
 *
 * @param samples the number of samples of each measurement, not counting the warm-up
 * @param smallest whether the run should only show, as quickly as possible, that the benchmark
 *     works
 */
record Extent(int samples, boolean smallest) {

  /**
   * Returns {@code least} if this run should only show that the benchmark works, and {@code usual}
   * for a real measurement.
   */
  int of(int usual, int least) {
    return smallest ? least : usual;
  }
}
