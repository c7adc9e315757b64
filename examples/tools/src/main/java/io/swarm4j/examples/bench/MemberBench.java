package io.swarm4j.examples.bench;

import static io.swarm4j.examples.bench.Measurement.NO_TARGET;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures what a member of a {@link SmallCluster} costs the application that embeds it: while the
 * cluster is idle, at a start, and with the largest number of request ids that a swarm keeps.
 */
final class MemberBench {
  private static final int IDS = 100_000;
  private static final int IDS_PER_COMMAND = 5_000;
  private static final double RESIDENT_TARGET = 180;

  private final SmallCluster cluster;
  private final Extent extent;
  private final List<Measurement> figures = new ArrayList<>();

  private MemberBench(SmallCluster cluster, Extent extent) {
    this.cluster = cluster;
    this.extent = extent;
  }

  static List<Measurement> run(Extent extent) {
    try (SmallCluster cluster = new SmallCluster()) {
      cluster.start(extent);
      MemberBench bench = new MemberBench(cluster, extent);
      try {
        bench.figures.addAll(IdleMembers.measure(cluster, extent));
        if (!extent.smallest()) { // The last step restarts a member, too.
          bench.starts("start", cluster.followers(cluster.leader()).get(0));
        }
        bench.starts("without Swarm4J, start", cluster.plain());
        bench.requestIds();
        cluster.requireAlive();
      } catch (RuntimeException failed) {
        // The earlier figures are still valid if a member has run out of memory.
        bench.figures.forEach(figure -> System.out.println(figure.line()));
        cluster.requireAlive();
        throw failed;
      }
      return bench.figures;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", stop);
    }
  }

  private void starts(String name, BenchProcess process) {
    double[] seconds = new double[extent.samples()];
    double[] cpuSeconds = new double[extent.samples()];
    for (int i = 0; i < extent.samples(); i++) {
      seconds[i] = cluster.restart(process);
      cpuSeconds[i] = process.processorTime().toMillis() / 1e3;
    }
    figures.add(new Measurement("member: " + name, "s", seconds, false, NO_TARGET, ""));
    figures.add(new Measurement("member: " + name, "CPU s", cpuSeconds, false, NO_TARGET, ""));
  }

  /** Measures the leader, whose application also makes the transactions. */
  private void requestIds() throws IOException {
    cluster.awaitWork();
    BenchProcess leader = cluster.leader();
    int ids = extent.of(IDS, 100);
    long emptyHeap = Long.parseLong(leader.get("heap"));
    Activity.resetPeak(leader.handle());
    long begun = System.nanoTime();
    long used = cpuNanosOfMembers();
    for (int left = ids; left > 0; left -= IDS_PER_COMMAND) {
      leader.get("transact " + Math.min(left, IDS_PER_COMMAND));
    }
    add("transactions", "per second", ids * 1e9 / (System.nanoTime() - begun), NO_TARGET, "");
    add("one transaction", "CPU us", (cpuNanosOfMembers() - used) / 1e3 / ids, NO_TARGET, "");
    addResident("resident memory", leader);
    addResident("follower's resident memory", cluster.followers(leader).get(0));
    addPeak("while writing", leader);

    snapshot(leader);
    addPeak("in a snapshot", leader);
    cluster.await("a backup", () -> !leader.get("backup").isEmpty());
    addPeak("in a backup", leader);
    addHeap("live heap", leader, emptyHeap, ids);

    add("restart", "s", cluster.restart(leader), NO_TARGET, "");
    addPeak("in a restart", leader);
    addHeap("live heap after a restart", leader, emptyHeap, ids);
  }

  private long cpuNanosOfMembers() {
    return cluster.members().stream().mapToLong(each -> each.processorTime().toNanos()).sum();
  }

  private void snapshot(BenchProcess member) {
    long[] before = {0};
    cluster.await(
        "a new data key",
        () -> {
          before[0] = Long.parseLong(member.get("snapshot"));
          cluster.leader().get("rotate");
          return true;
        });
    cluster.await(
        "a snapshot",
        () -> {
          member.get("write"); // A snapshot that is due begins with the next write.
          return Long.parseLong(member.get("snapshot")) > before[0];
        });
  }

  private void addResident(String name, BenchProcess member) throws IOException {
    String limit = "the limit of " + SmallCluster.MEBIBYTES + " MiB was not applied";
    add(name, "MiB", member.residentMegabytes(), RESIDENT_TARGET, cluster.isLimited() ? "" : limit);
  }

  /** Adds the highest resident memory since the previous call. */
  private void addPeak(String phase, BenchProcess member) throws IOException {
    add(
        "peak " + phase,
        "MiB",
        Activity.peakMebibytes(member.handle()),
        SmallCluster.MEBIBYTES,
        "");
    Activity.resetPeak(member.handle());
  }

  private void addHeap(String name, BenchProcess member, long emptyHeap, int ids) {
    double bytes = Long.parseLong(member.get("heap")) - emptyHeap;
    add(name, "bytes per id", bytes / ids, NO_TARGET, "");
  }

  private void add(String name, String unit, double value, double target, String note) {
    figures.add(
        new Measurement(
            "member: 100,000 request ids, " + name,
            unit,
            new double[] {value},
            false,
            target,
            note));
  }
}
