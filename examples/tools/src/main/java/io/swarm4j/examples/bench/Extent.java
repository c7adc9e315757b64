package io.swarm4j.examples.bench;

/**
 * The size of a benchmark run.
 *
 * @param samples the number of samples of each measurement, not counting the warm-up
 * @param smallest whether the run should only show, as quickly as possible, that the benchmark
 *     works
 */
record Extent(int samples, boolean smallest) {

  /** Returns {@code least} for a smallest run, and otherwise {@code usual}. */
  int of(int usual, int least) {
    return smallest ? least : usual;
  }
}
