package io.swarm4j.examples.bench;

import io.swarm4j.examples.faults.MemberCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * Benchmarks a cluster of three application processes with a singleton and 16 shards. It measures
 * how long work is interrupted when a member is killed or terminated, and how much CPU an idle
 * member uses. Every second kill or termination hits the leader.
 */
final class HandoverBench {
  private static final Duration MIN_DURATION = Duration.ofSeconds(2);
  private static final Duration USUAL = Duration.ofSeconds(5);
  private static final Duration FOR_A_BUSY_MACHINE = Duration.ofSeconds(8);
  private static final int KILLS_PER_SAMPLE = 10;
  private static final int TERMINATIONS_PER_SAMPLE = 2;
  private static final double GAP_TARGET = 0.3;
  private static final int IDLE_MILLIS = 30_000;

  private HandoverBench() {}

  /**
   * Stops one member of the cluster, for example by killing its process, and returns how long the
   * work that ran on that member was interrupted.
   */
  private interface End {
    Duration of(int member) throws InterruptedException;
  }

  static List<Measurement> run(Extent extent) {
    try (BenchFolder folder = BenchFolder.make()) {
      double[] kills;
      double[] gaps;
      Measurement idleAtShortest;
      Duration failover = extent.smallest() ? FOR_A_BUSY_MACHINE : MIN_DURATION;
      try (MemberCluster cluster = new MemberCluster(folder.path().resolve("short"), failover, 0)) {
        cluster.start();
        idleAtShortest = idle(cluster, MIN_DURATION, extent);
        kills = tries(cluster, cluster::kill, extent.samples() * extent.of(KILLS_PER_SAMPLE, 1));
        gaps =
            tries(
                cluster,
                cluster::terminate,
                extent.samples() * extent.of(TERMINATIONS_PER_SAMPLE, 1));
      }
      double limit = MIN_DURATION.toSeconds();
      double[] late = {DoubleStream.of(kills).filter(seconds -> seconds > limit).count()};
      List<Measurement> figures =
          new ArrayList<>(
              List.of(
                  new Measurement("handover: kill -9, failover 2 s", "s", kills, false, limit, ""),
                  new Measurement(
                      "handover: kills later than failover", "kills", late, false, 0, ""),
                  new Measurement("handover: gap at SIGTERM", "s", gaps, false, GAP_TARGET, ""),
                  idleAtShortest));
      if (!extent.smallest()) {
        try (MemberCluster cluster = new MemberCluster(folder.path().resolve("usual"), USUAL, 0)) {
          cluster.start();
          figures.add(idle(cluster, USUAL, extent));
        }
      }
      return figures;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", stop);
    }
  }

  private static double[] tries(MemberCluster cluster, End end, int count)
      throws IOException, InterruptedException {
    double[] seconds = new double[count];
    for (int i = 0; i < count; i++) {
      int leader = cluster.leader();
      int member = i % 2 == 0 ? leader : leader % MemberCluster.MEMBERS + 1;
      // Pick a random moment between two heartbeats.
      Thread.sleep(ThreadLocalRandom.current().nextInt(500, 1000));
      seconds[i] = end.of(member).toNanos() / 1e9;
      cluster.restart(member);
      cluster.awaitShares();
    }
    return seconds;
  }

  /**
   * Measures the CPU usage of each idle member. It first waits for as long as the measurement
   * takes, so that the JIT compiler can finish.
   */
  private static Measurement idle(MemberCluster cluster, Duration failover, Extent extent)
      throws InterruptedException {
    int millis = extent.of(IDLE_MILLIS, 100);
    Thread.sleep(millis);
    List<Duration> before =
        IntStream.rangeClosed(1, MemberCluster.MEMBERS).mapToObj(cluster::processorTime).toList();
    Thread.sleep(millis);
    double[] percent =
        IntStream.rangeClosed(1, MemberCluster.MEMBERS)
            .mapToDouble(member ->
                100.0
                    * cluster.processorTime(member).minus(before.get(member - 1)).toMillis()
                    / millis)
            .toArray();
    return new Measurement(
        "handover: idle, failover " + failover.toSeconds() + " s",
        "% of a core",
        percent,
        false,
        1,
        "");
  }
}
