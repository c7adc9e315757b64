package io.swarm4j.examples.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Compares a cluster of three member processes with three etcd processes. Both sides use TLS
 * between their members, and receive each load at the same kind of member.
 *
 * <p>All workloads are measured in the first minute of the members, and again after a warm-up. The
 * members are paused during etcd's samples, so that time does not count toward their first minute.
 */
final class ClusterBench {
  static final int BYTES = 256;

  /** The system property with the seconds of load between the first minute and the warm samples. */
  private static final String WARM_UP = "bench.warmup";

  private static final int DEFAULT_WARM_UP_SECONDS = 270;

  /** The warm-up of etcd's client, which runs in this JVM and also needs the JIT compiler. */
  private static final int CLIENT_WARM_UP_SECONDS = 40;

  /** Five samples of each workload take about a minute with this duration. */
  private static final double FIRST_SAMPLE_SECONDS = 1.5;

  private static final double SAMPLE_SECONDS = 2;
  private static final double MIN_SECONDS = 0.1;

  /** The writes come first, because they create the record that is read. */
  private static final List<Workload> WORKLOADS =
      List.of(
          new Workload(Operation.WRITE, Role.LEADER, 1, 1),
          new Workload(Operation.WRITE, Role.FOLLOWER, 1, 2),
          new Workload(Operation.WRITE, Role.LEADER, 64, 3),
          new Workload(Operation.WRITE, Role.FOLLOWER, 64, 1.5),
          new Workload(Operation.WRITE, Role.FOLLOWER, 1024, 1.5),
          new Workload(Operation.READ, Role.LEADER, 1, 0.8),
          new Workload(Operation.READ, Role.FOLLOWER, 1, 1));

  private enum Operation {
    WRITE,
    READ
  }

  private enum Role {
    LEADER,
    FOLLOWER
  }

  /**
   * One row of the results.
   *
   * @param window the number of operations in flight
   * @param target the multiple of etcd's latency or rate that warm members should reach
   */
  private record Workload(Operation operation, Role role, int window, double target) {
    boolean atLeader() {
      return role == Role.LEADER;
    }

    String command() {
      return operation.name().toLowerCase(Locale.ROOT);
    }

    String title() {
      String member = atLeader() ? " at the leader" : " at a follower";
      return window == 1
          ? command() + " latency" + member
          : command() + "s/s" + member + ", window " + window;
    }
  }

  /** The samples of a workload. Samples with the same index were taken one after the other. */
  private record Samples(Workload workload, List<CommitLoad> ours, List<CommitLoad> theirs) {}

  private final Extent extent;
  private final PausableCluster cluster;
  private final EtcdTarget etcd;

  private ClusterBench(Extent extent, PausableCluster cluster, EtcdTarget etcd) {
    this.extent = extent;
    this.cluster = cluster;
    this.etcd = etcd;
  }

  static List<Measurement> run(Extent extent) {
    String warmUp = System.getProperty(WARM_UP, String.valueOf(DEFAULT_WARM_UP_SECONDS));
    if (!warmUp.matches("\\d{1,6}")) {
      throw new IllegalArgumentException(
          WARM_UP + " is '" + warmUp + "'; set it to a number of seconds, such as 60");
    }
    try (PausableCluster cluster = new PausableCluster();
        EtcdTarget etcd = EtcdTarget.startWithPeerTls()) {
      return new ClusterBench(extent, cluster, etcd)
          .compare(extent.of(Integer.parseInt(warmUp), 0));
    }
  }

  private List<Measurement> compare(int warmUpSeconds) {
    warmUp(Math.min(CLIENT_WARM_UP_SECONDS, warmUpSeconds), workload -> loadEtcd(workload, 1));
    cluster.start();
    List<Samples> first = alternate("first minute", FIRST_SAMPLE_SECONDS);
    warmUp(warmUpSeconds, workload -> loadMembers(workload, SAMPLE_SECONDS));
    List<Measurement> all = new ArrayList<>();
    for (Samples samples : alternate("warm", SAMPLE_SECONDS)) {
      all.add(result(samples, "warm", samples.workload().target()));
    }
    first.forEach(samples -> all.add(result(samples, "first minute", Measurement.NO_TARGET)));
    return all;
  }

  /** Runs all workloads in turn, because the JIT compiler discards code when the load changes. */
  private static void warmUp(int seconds, Consumer<Workload> load) {
    long begun = System.nanoTime();
    for (int i = 0; System.nanoTime() - begun < TimeUnit.SECONDS.toNanos(seconds); i++) {
      load.accept(WORKLOADS.get(i % WORKLOADS.size()));
    }
  }

  /**
   * Measures both sides in turn. Each round takes one sample of every workload, so that no workload
   * gets only the members' coldest or warmest seconds.
   */
  private List<Samples> alternate(String phase, double usualSeconds) {
    double seconds = extent.smallest() ? MIN_SECONDS : usualSeconds;
    List<Samples> all =
        WORKLOADS.stream()
            .map(workload -> new Samples(workload, new ArrayList<>(), new ArrayList<>()))
            .toList();
    long memberNanos = 0;
    for (int round = 0; round < extent.samples(); round++) {
      for (Samples samples : all) {
        long begun = System.nanoTime();
        samples.ours().add(loadMembers(samples.workload(), seconds));
        memberNanos += System.nanoTime() - begun;
        samples.theirs().add(cluster.whilePaused(() -> loadEtcd(samples.workload(), seconds)));
      }
    }
    System.err.printf(
        Locale.ROOT,
        "bench cluster: Swarm4J's samples (%s) took %.0f s%n",
        phase,
        memberNanos / 1e9);
    return all;
  }

  private CommitLoad loadMembers(Workload workload, double seconds) {
    return cluster.load(workload.command(), workload.atLeader(), workload.window(), seconds);
  }

  private CommitLoad loadEtcd(Workload workload, double seconds) {
    CommitTarget target =
        workload.operation() == Operation.WRITE
            ? etcd.transactions(workload.atLeader())
            : (key, value) -> etcd.get(0, workload.atLeader());
    List<ProcessHandle> processes = new ArrayList<>(etcd.leaderAndFollowers());
    processes.add(ProcessHandle.current());
    CommitLoad load = CommitLoad.run(target, workload.window(), BYTES, seconds, processes);
    etcd.requireSameLeader();
    return load;
  }

  private Measurement result(Samples samples, String phase, double target) {
    Workload workload = samples.workload();
    return new CommitBench.Cell(
            "cluster: " + workload.title() + ", " + phase,
            workload.window(),
            target,
            samples.ours())
        .comparedWith("of etcd's", etcd.version(), samples.theirs());
  }
}
