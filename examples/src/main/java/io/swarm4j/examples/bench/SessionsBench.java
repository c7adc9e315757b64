package io.swarm4j.examples.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Five thousand workers with a task each, and three managers that are processes. Each worker has a
 * mutual-TLS connection of its own. All connect at the same moment, stay idle for a while, and
 * connect again when their leader is killed.
 */
final class SessionsBench {
  private static final int MANAGERS = 3;
  private static final int WORKERS = 5_000;
  private static final int SETTLE_SECONDS = 30; // by then the leader's code is compiled
  private static final int SAMPLE_SECONDS = 10;
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  private SessionsBench() {}

  static List<Measurement> run(Extent extent) {
    int workers = extent.of(WORKERS, 10);
    List<BenchProcess> managers = new ArrayList<>();
    try (BenchFolder folder = BenchFolder.make();
        Fleet fleet = new Fleet()) {
      try {
        for (int i = 1; i <= MANAGERS; i++) {
          managers.add(new BenchProcess(folder.path(), "m" + i, List.of("-Xmx1g")));
        }
        return measure(managers, fleet, workers, extent);
      } finally {
        managers.forEach(BenchProcess::close);
      }
    } catch (InterruptedException stop) {
      throw new IllegalStateException("interrupted", stop);
    }
  }

  private static List<Measurement> measure(
      List<BenchProcess> managers, Fleet fleet, int workers, Extent extent)
      throws InterruptedException {
    BenchProcess first = managers.get(0);
    first.get("init");
    String address = first.get("address");
    String token = first.get("token MANAGER");
    managers.stream().skip(1).forEach(other -> other.get("join " + token + " " + address));
    fleet.join(first.get("token WORKER"), address, workers);

    long begun = System.nanoTime();
    fleet.start();
    await(first, "ready", workers, "workers have a session");
    double connected = secondsSince(begun);
    first.get("spread " + workers);
    await(first, "running", workers, "tasks run");

    String leaderName = first.get("leader");
    BenchProcess leader =
        managers.stream().filter(each -> each.name().equals(leaderName)).findFirst().orElseThrow();
    Measurement idle = idle(leader, extent);
    double[] heap = {Long.parseLong(leader.get("heap")) / (double) (1 << 20)};

    BenchProcess witness = managers.get(managers.get(0).equals(leader) ? 1 : 0);
    witness.get("watch");
    long killed = System.nanoTime();
    leader.kill();
    await(witness, "successors " + leaderName, 1, "managers lead");
    await(witness, "ready", workers, "workers have a session with the new leader");
    double reconnected = secondsSince(killed);
    String[] losses = witness.get("losses").split(" ");

    return List.of(
        single("5,000 connect at once", "s", connected, 60),
        idle,
        new Measurement(
            "sessions: leader's live heap", "MiB", heap, false, Measurement.NO_TARGET, ""),
        single("leader killed to all connected", "s", reconnected, Measurement.NO_TARGET),
        single("workers taken for down", "nodes", Integer.parseInt(losses[0]), 0),
        single("tasks moved", "tasks", Integer.parseInt(losses[1]), 0));
  }

  private static Measurement single(String name, String unit, double value, double target) {
    return new Measurement("sessions: " + name, unit, new double[] {value}, false, target, "");
  }

  private static Measurement idle(BenchProcess leader, Extent extent) throws InterruptedException {
    TimeUnit.SECONDS.sleep(extent.of(SETTLE_SECONDS, 0));
    double[] percent = new double[extent.samples()];
    for (int i = 0; i < percent.length; i++) {
      Duration before = leader.processorTime();
      long from = System.nanoTime();
      TimeUnit.MILLISECONDS.sleep(extent.of(SAMPLE_SECONDS * 1000, 100));
      percent[i] = leader.processorTime().minus(before).toMillis() / 10.0 / secondsSince(from);
    }
    return new Measurement(
        "sessions: heartbeats of 5,000", "% of one core", percent, false, 10, "");
  }

  private static void await(BenchProcess manager, String question, int wanted, String what)
      throws InterruptedException {
    long begun = System.nanoTime();
    for (int count = 0; count < wanted; count = Integer.parseInt(manager.get(question))) {
      if (secondsSince(begun) > PATIENCE.toSeconds()) {
        throw new IllegalStateException(
            "after " + PATIENCE.toMinutes() + " min, only " + count + " of " + wanted + " " + what);
      }
      TimeUnit.MILLISECONDS.sleep(250);
    }
  }

  private static double secondsSince(long nanoTime) {
    return (System.nanoTime() - nanoTime) / 1e9;
  }
}
