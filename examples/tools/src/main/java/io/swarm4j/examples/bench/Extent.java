package io.swarm4j.examples.bench;

/**
 * How much a benchmark does.
 *
 * @param samples samples of each figure, after the warm-up
 * @param smallest whether it shall only show that it works, as quickly as it can
 */
record Extent(int samples, boolean smallest) {

  /** A number of things, or a time. */
  int of(int usual, int least) {
    return smallest ? least : usual;
  }
}
