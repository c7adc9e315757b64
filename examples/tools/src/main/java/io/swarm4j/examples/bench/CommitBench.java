package io.swarm4j.examples.bench;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Compares the commits of three managers in this JVM with the puts of three etcd processes. Both
 * use the same disk and are measured alternately, with 1, 64 and 1,024 concurrent writes of 256
 * bytes and 4 KiB. The benchmark then compares single-record transactions through the public API in
 * the same way, at 256 bytes.
 */
final class CommitBench {
  private static final int[] WINDOWS = {1, 64, 1024};
  private static final int[] SIZES = {256, 4096};
  private static final double WARM_UP_SECONDS = 4;
  private static final double SECONDS = 2;
  private static final double MIN_SECONDS = 0.1;

  private CommitBench() {}

  static List<Measurement> run(Extent extent) {
    int samples = extent.samples();
    double warmUp = extent.smallest() ? MIN_SECONDS : WARM_UP_SECONDS;
    double seconds = extent.smallest() ? MIN_SECONDS : SECONDS;
    try (CommitTarget swarm = SwarmTarget.start();
        CommitTarget etcd = EtcdTarget.start()) {
      for (CommitTarget target : List.of(swarm, etcd)) {
        CommitLoad.run(target, 64, 256, warmUp);
        CommitLoad.run(target, 1, 256, warmUp);
      }
      List<Measurement> all = new ArrayList<>();
      for (int window : WINDOWS) {
        for (int size : SIZES) {
          all.add(compare(swarm, etcd, window, size, samples, seconds));
        }
      }
      try (CommitTarget transactions = new TransactionTarget()) {
        CommitLoad.run(transactions, 64, 256, 2 * warmUp);
        for (int window : WINDOWS) {
          all.add(compare(transactions, etcd, window, 256, samples, seconds));
        }
      }
      return all;
    }
  }

  private static Measurement compare(
      CommitTarget swarm, CommitTarget etcd, int window, int size, int samples, double seconds) {
    double[] ratios = new double[samples];
    List<CommitLoad> all = new ArrayList<>();
    List<CommitLoad> peers = new ArrayList<>();
    for (int i = 0; i < samples; i++) {
      CommitLoad ours = CommitLoad.run(swarm, window, size, seconds);
      CommitLoad theirs = CommitLoad.run(etcd, window, size, seconds);
      all.add(ours);
      peers.add(theirs);
      ratios[i] =
          window == 1
              ? ours.medianMicros() / theirs.medianMicros()
              : ours.perSecond() / theirs.perSecond();
    }
    boolean latency = window == 1;
    boolean transactions = swarm instanceof TransactionTarget;
    return new Measurement(
        String.format(
            Locale.ROOT,
            "%s: %s, window %d, %d B",
            transactions ? "transact" : "commit",
            latency ? "median latency" : "updates/s",
            window,
            size),
        "of etcd's",
        ratios,
        !latency,
        latency ? 1.5 : transactions ? 2 : 3,
        "etcd " + text(median(peers), latency) + ", Swarm4J " + text(median(all), latency));
  }

  private static CommitLoad median(List<CommitLoad> loads) {
    return loads.stream()
        .sorted(Comparator.comparingDouble(CommitLoad::perSecond))
        .toList()
        .get(loads.size() / 2);
  }

  private static String text(CommitLoad load, boolean latency) {
    return latency
        ? Measurement.rounded(load.medianMicros() / 1000) + " ms"
        : Measurement.rounded(load.perSecond()) + "/s";
  }
}
