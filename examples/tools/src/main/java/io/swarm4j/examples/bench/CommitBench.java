package io.swarm4j.examples.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Compares the writes of three managers in this JVM with those of three etcd processes. Both use
 * the same disk and are measured alternately, with 1, 64 and 1,024 concurrent writes.
 */
final class CommitBench {
  private static final int[] WINDOWS = {1, 64, 1024};
  private static final int SMALL = 256;
  private static final int LARGE = 4096;
  private static final double WARM_UP_SECONDS = 4;

  /**
   * The warm-up of transactions, in seconds. Transactions run much more code than plain writes, and
   * the JIT compiler needs this long for it on a machine with two CPUs.
   */
  private static final double TRANSACTION_WARM_UP_SECONDS = 25;

  private static final double LATENCY_TARGET = 1.5;
  private static final double SECONDS = 2;
  private static final double MIN_SECONDS = 0.1;

  private final Extent extent;

  CommitBench(Extent extent) {
    this.extent = extent;
  }

  /** Compares plain writes of 256 bytes and 4 KiB to the managers' stores with etcd's puts. */
  static List<Measurement> writes(Extent extent) {
    CommitBench bench = new CommitBench(extent);
    try (CommitTarget swarm = SwarmTarget.start();
        EtcdTarget etcd = EtcdTarget.start()) {
      for (CommitTarget target : List.of(swarm, etcd)) {
        bench.load(target, 64, SMALL, WARM_UP_SECONDS);
        bench.load(target, 1, SMALL, WARM_UP_SECONDS);
      }
      List<Measurement> all = new ArrayList<>();
      for (int window : WINDOWS) {
        for (int size : new int[] {SMALL, LARGE}) {
          List<List<CommitLoad>> loads = bench.alternate(List.of(swarm, etcd), window, size);
          all.add(
              Cell.inOneJvm(
                      "commit",
                      "updates/s",
                      window,
                      size,
                      window == 1 ? LATENCY_TARGET : 3,
                      loads.get(0))
                  .comparedWith("of etcd's", etcd.version(), loads.get(1)));
        }
      }
      return all;
    }
  }

  /**
   * Compares single-record transactions through the public API with etcd's transactions that do the
   * same work, and with etcd's plain puts.
   */
  static List<Measurement> transactions(Extent extent) {
    CommitBench bench = new CommitBench(extent);
    try (CommitTarget swarm = new TransactionTarget();
        EtcdTarget etcd = EtcdTarget.start()) {
      List<CommitTarget> targets = List.of(swarm, etcd.transactions(true), etcd);
      bench.load(swarm, 64, SMALL, TRANSACTION_WARM_UP_SECONDS);
      targets.forEach(target -> bench.load(target, 64, SMALL, WARM_UP_SECONDS));
      List<Measurement> all = new ArrayList<>();
      for (int window : WINDOWS) {
        List<List<CommitLoad>> loads = bench.alternate(targets, window, SMALL);
        Cell cell =
            Cell.inOneJvm(
                "transact",
                "updates/s",
                window,
                SMALL,
                window == 1 ? LATENCY_TARGET : 2.5,
                loads.get(0));
        all.add(cell.comparedWith("of etcd's transactions", etcd.version(), loads.get(1)));
        all.add(cell.comparedWith("of etcd's puts", etcd.version(), loads.get(2)));
      }
      return all;
    }
  }

  CommitLoad load(CommitTarget target, int window, int size, double seconds) {
    return CommitLoad.run(target, window, size, extent.smallest() ? MIN_SECONDS : seconds);
  }

  /** Measures the targets in turn, and returns the samples of each target. */
  List<List<CommitLoad>> alternate(List<CommitTarget> targets, int window, int size) {
    List<List<CommitLoad>> loads = new ArrayList<>();
    targets.forEach(target -> loads.add(new ArrayList<>()));
    for (int sample = 0; sample < extent.samples(); sample++) {
      for (int i = 0; i < targets.size(); i++) {
        loads.get(i).add(load(targets.get(i), window, size, SECONDS));
      }
    }
    return loads;
  }

  /**
   * Swarm4J's samples for one number of concurrent operations and one size. A single operation at a
   * time is judged by its latency, and concurrent operations are judged by their throughput.
   *
   * @param target the multiple of etcd's latency or throughput that Swarm4J should reach
   */
  record Cell(String name, int window, double target, List<CommitLoad> ours) {

    /**
     * Returns a cell whose name says that the managers share a JVM, which keeps it out of the
     * chart.
     *
     * @param rate the name of the throughput
     */
    static Cell inOneJvm(
        String benchmark, String rate, int window, int size, double target, List<CommitLoad> ours) {
      String name =
          String.format(
              Locale.ROOT,
              "%s %s: %s, window %d, %d B",
              benchmark,
              RatioChart.IN_ONE_JVM,
              window == 1 ? "median latency" : rate,
              window,
              size);
      return new Cell(name, window, target, ours);
    }

    Measurement comparedWith(String unit, String etcdVersion, List<CommitLoad> theirs) {
      return new Measurement(
          name,
          unit,
          IntStream.range(0, ours.size())
              .mapToDouble(i -> figure(ours.get(i)) / figure(theirs.get(i)))
              .toArray(),
          !isLatency(),
          target,
          "etcd " + etcdVersion + " " + median(theirs) + ", Swarm4J " + median(ours));
    }

    private boolean isLatency() {
      return window == 1;
    }

    private double figure(CommitLoad load) {
      return isLatency() ? load.medianMicros() / 1000 : load.perSecond();
    }

    private String median(List<CommitLoad> loads) {
      return String.format(
          Locale.ROOT,
          "%s%s (%s CPU us)",
          Measurement.rounded(Median.of(loads.stream().mapToDouble(this::figure))),
          isLatency() ? " ms" : "/s",
          Measurement.rounded(Median.of(loads.stream().mapToDouble(CommitLoad::cpuMicros))));
    }
  }
}
