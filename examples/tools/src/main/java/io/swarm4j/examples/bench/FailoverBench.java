package io.swarm4j.examples.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/**
 * Measures leader failover with three managers that run as separate processes. The leader is killed
 * repeatedly while six clients write through all managers. The benchmark measures the time until a
 * write sent after the kill is confirmed, and checks that each confirmed write was applied exactly
 * once. If etcd is installed, it also measures the failover of three idle etcd members with default
 * settings.
 */
final class FailoverBench {
  private static final int KILLS_PER_SAMPLE = Boolean.getBoolean("bench.brief") ? 3 : 10;
  private static final int KILLS_PER_ETCD_KILL = 3;
  private static final int MANAGERS = 3;
  private static final int WRITERS = 6;
  private static final int LOAD_MILLIS = 1000;
  // Each try waits a minute, to allow for a busy machine.
  private static final int COMPLETE_TRIES = 3;
  private static final int CATCH_UP_MILLIS = 50;
  private static final int CATCH_UP_SECONDS = 120;

  private final List<BenchProcess> managers = new ArrayList<>();
  private final List<CountingWriter> writers = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  // The index of a manager that survived the last kill, and therefore knows the current leader.
  private int survivor;
  private final AtomicReference<Kill> open = new AtomicReference<>();

  /**
   * One kill of the leader. The times are values of {@link System#nanoTime}.
   *
   * @param begun when the kill was requested
   * @param done when the process had exited, so that any later write must go to the next leader
   * @param recovered completes with the seconds from {@code begun} until such a write is confirmed
   */
  private record Kill(long begun, long done, CompletableFuture<Double> recovered) {}

  private FailoverBench() {}

  static List<Measurement> run(Extent extent) {
    return new FailoverBench().measure(extent.samples() * extent.of(KILLS_PER_SAMPLE, 1));
  }

  private List<Measurement> measure(int kills) {
    double[] seconds = new double[kills];
    try (BenchFolder folder = BenchFolder.make()) {
      try {
        start(folder);
        for (int i = 0; i < kills; i++) {
          seconds[i] = killLeader();
        }
        finish();
      } finally {
        writers.forEach(CountingWriter::stop);
        managers.forEach(BenchProcess::close);
      }
    }
    Measurement ours = seconds(seconds, Measurement.NO_TARGET);
    if (Program.ETCD.isInstalled()) {
      Measurement etcd =
          seconds(etcdSeconds(Math.max(1, kills / KILLS_PER_ETCD_KILL)), Measurement.NO_TARGET);
      ours = seconds(seconds, etcd.median() / 2).comparedWith("etcd", etcd);
    }
    return List.of(
        ours,
        count("failover: confirmed writes lost", writers.stream().mapToLong(CountingWriter::lost)),
        count(
            "failover: writes applied twice",
            writers.stream().mapToLong(CountingWriter::repeated)));
  }

  private static Measurement seconds(double[] samples, double target) {
    return new Measurement("failover: kill to next write", "s", samples, false, target, "");
  }

  private static double[] etcdSeconds(int kills) {
    double[] seconds = new double[kills];
    for (int i = 0; i < kills; i++) {
      try (EtcdTarget etcd = EtcdTarget.start()) {
        seconds[i] = etcd.killLeader();
      }
    }
    return seconds;
  }

  private static Measurement count(String name, LongStream counts) {
    return new Measurement(name, "writes", new double[] {counts.sum()}, false, 0, "");
  }

  private void start(BenchFolder folder) {
    List<String> flags = List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    for (int i = 1; i <= MANAGERS; i++) {
      managers.add(new BenchProcess(folder.path(), "m" + i, flags));
    }
    BenchProcess first = managers.get(0);
    first.get("init");
    String invitation = first.get("token MANAGER") + " " + first.get("address");
    managers.stream().skip(1).forEach(other -> other.get("join " + invitation));
    for (int i = 0; i < WRITERS; i++) {
      first.get("create counter" + i);
    }
    awaitComplete(first);
    for (int i = 0; i < WRITERS; i++) {
      CountingWriter writer =
          new CountingWriter("counter" + i, managers, i % MANAGERS, this::acknowledged);
      writers.add(writer);
      Thread thread = new Thread(writer, "bench-writer-" + i);
      thread.setDaemon(true);
      threads.add(thread);
      thread.start();
    }
  }

  private long sum(ToLongFunction<CountingWriter> count) {
    return writers.stream().mapToLong(count).sum();
  }

  private static void awaitComplete(BenchProcess any) {
    for (int i = 0; i < COMPLETE_TRIES; i++) {
      if (any.get("complete " + MANAGERS).equals("true")) {
        return;
      }
      System.err.println("still waiting for all managers to become ready");
    }
    throw new IllegalStateException("the managers did not all become ready in time");
  }

  private void acknowledged(long asked, long confirmed) {
    Kill kill = open.get();
    if (kill != null && asked > kill.done) {
      kill.recovered.complete((confirmed - kill.begun) / 1e9);
    }
  }

  private double killLeader() {
    sleep(LOAD_MILLIS);
    BenchProcess leader = leader();
    long begun = System.nanoTime();
    leader.kill();
    Kill kill = new Kill(begun, System.nanoTime(), new CompletableFuture<>());
    open.set(kill);
    double seconds = kill.recovered.orTimeout(60, TimeUnit.SECONDS).join();
    System.err.printf(
        Locale.ROOT,
        "%s killed, next write after %.2f s; so far %d writes confirmed, %d lost, %d applied"
            + " twice%n",
        leader.name(),
        seconds,
        sum(CountingWriter::writes),
        sum(CountingWriter::lost),
        sum(CountingWriter::repeated));
    leader.restart();
    survivor = managers.get(0) == leader ? 1 : 0;
    awaitComplete(managers.get(survivor));
    awaitCaughtUp(leader);
    return seconds;
  }

  /** Waits until a restarted manager has reached the revision that a surviving manager has now. */
  private void awaitCaughtUp(BenchProcess restarted) {
    long there = revision(managers.get(survivor));
    long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(CATCH_UP_SECONDS);
    while (true) {
      try {
        if (revision(restarted) >= there) {
          return;
        }
        // Tolerates the failure, because a manager rejects reads while it is far behind.
      } catch (CompletionException refused) {
        if (System.nanoTime() > limit) {
          throw refused;
        }
      }
      sleep(CATCH_UP_MILLIS);
    }
  }

  private static long revision(BenchProcess manager) {
    return Long.parseLong(manager.get("revision"));
  }

  private BenchProcess leader() {
    String name = managers.get(survivor).get("leader");
    return managers.stream()
        .filter(manager -> manager.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private void finish() {
    writers.forEach(CountingWriter::stop);
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
      }
    }
    BenchProcess any = managers.get(survivor);
    writers.forEach(writer -> writer.checkEnd(any));
  }

  private static void sleep(long millis) {
    try {
      TimeUnit.MILLISECONDS.sleep(millis);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
