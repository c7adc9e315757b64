package io.swarm4j.examples.bench;

import io.swarm4j.examples.faults.MemberCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Runs three processes of {@link MemberApplication}, and a {@link PlainApplication} for comparison.
 * Each JVM is sized as in a container of 256 MiB, and each member gets that limit if this process
 * can set it. The JVMs use compact object headers and an AOT cache.
 */
final class SmallCluster implements AutoCloseable {
  static final int MEBIBYTES = 256;

  /**
   * The system property that leaves out the {@link #RECOMMENDED} settings. It also turns the limit
   * off, because a member may then exceed it.
   */
  private static final String UNTUNED = "bench.untuned";

  /** The flags that "Size a member" in {@code docs/cluster-members.md} recommends. */
  private static final List<String> RECOMMENDED =
      List.of(
          "-Xmx80m",
          "-Xmn6m",
          "-XX:MinHeapFreeRatio=20",
          "-XX:MaxHeapFreeRatio=40",
          "-XX:TieredStopAtLevel=1",
          "-XX:-UsePerfData",
          "-Dorg.apache.ratis.thirdparty.io.netty.allocator.maxOrder=5");

  private static final int SIZE = 3;
  private static final int TRAINING_TRANSACTIONS = 1_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Duration POLL = Duration.ofMillis(20);

  private final BenchFolder folder = BenchFolder.make();
  private final List<MemoryLimit> limits = new ArrayList<>();
  private final List<BenchProcess> processes = new ArrayList<>();

  /** Starts the processes, and waits until the singleton and all shards run. */
  void start(Extent extent) throws IOException {
    // These are the JVM's own choices in such a container. They also apply without the limit.
    List<String> small =
        new ArrayList<>(List.of("-XX:MaxRAM=" + MEBIBYTES + "m", "-XX:+UseSerialGC"));
    boolean tuned = !Boolean.getBoolean(UNTUNED);
    small.addAll(tuned ? RECOMMENDED : List.of());
    List<String> environment = tuned ? List.of("env", "MALLOC_ARENA_MAX=2") : List.of();
    List<String> member = new ArrayList<>(small);
    if (!extent.smallest()) {
      small.add("-XX:+UseCompactObjectHeaders");
      small.add("-cp");
      small.add(FirstTaskBench.jars(folder.path(), entry -> true));
      member = with(small, train(MemberApplication.class, with(small, addresses(1).get(0))));
      small.addAll(train(PlainApplication.class, small));
    }
    for (List<String> addresses : addresses(SIZE)) {
      Optional<MemoryLimit> limit =
          tuned ? MemoryLimit.tryCreate((long) MEBIBYTES << 20) : Optional.empty();
      limit.ifPresent(limits::add);
      processes.add(
          new BenchProcess(
              with(limit.map(MemoryLimit::launcher).orElse(List.of()), environment),
              MemberApplication.class,
              folder.path(),
              "m" + (processes.size() + 1),
              with(member, addresses)));
    }
    processes.add(
        new BenchProcess(environment, PlainApplication.class, folder.path(), "plain", small));
    processes.forEach(this::awaitReady);
    awaitWork();
  }

  /** Returns the system properties with the addresses, for each member of a new cluster. */
  static List<List<String>> addresses(int size) {
    int first = MemberCluster.freePorts(size);
    List<String> all =
        IntStream.range(0, size).mapToObj(i -> "127.0.0.1:" + (first + 2 * i)).toList();
    String members = "-D" + MemberApplication.MEMBERS + "=" + String.join(",", all);
    return all.stream()
        .map(own -> List.of(members, "-D" + MemberApplication.LISTEN + "=" + own))
        .toList();
  }

  /** Records an AOT cache in a trial run of an application, and returns the flags that use it. */
  private List<String> train(Class<?> main, List<String> flags) {
    Path cache = folder.path().resolve(main.getSimpleName() + ".aot");
    List<String> recording = with(flags, List.of("-XX:AOTCacheOutput=" + cache));
    try (BenchProcess trial = new BenchProcess(main, folder.path(), "trial", recording)) {
      await(
          "the trial run",
          () -> {
            trial.requireAlive();
            return trial.get("troubles").isEmpty();
          });
      trial.get("transact " + TRAINING_TRANSACTIONS);
      trial.finish(TIMEOUT);
    }
    // With this mode, a JVM that cannot use the cache fails instead of running without it.
    return List.of("-XX:AOTMode=on", "-XX:AOTCache=" + cache);
  }

  private static List<String> with(List<String> flags, List<String> more) {
    List<String> all = new ArrayList<>(flags);
    all.addAll(more);
    return all;
  }

  boolean isLimited() {
    return limits.size() == SIZE;
  }

  List<BenchProcess> members() {
    return processes.subList(0, SIZE);
  }

  BenchProcess plain() {
    return processes.get(SIZE);
  }

  BenchProcess leader() {
    List<BenchProcess> found = new ArrayList<>();
    await(
        "a leader",
        () -> {
          members().stream()
              .filter(each -> each.get("leader").equals(each.name()))
              .forEach(found::add);
          return !found.isEmpty();
        });
    return found.get(0);
  }

  List<BenchProcess> followers(BenchProcess leader) {
    return members().stream().filter(each -> !each.equals(leader)).toList();
  }

  /** Kills a process and starts it again. Returns the seconds from that start until it is ready. */
  double restart(BenchProcess process) {
    process.kill();
    long begun = System.nanoTime();
    process.restart();
    awaitReady(process);
    return (System.nanoTime() - begun) / 1e9;
  }

  private void awaitReady(BenchProcess process) {
    await(process.name() + " to be ready", () -> process.get("troubles").isEmpty());
  }

  void awaitWork() {
    await(
        "the singleton and the shards",
        () ->
            members().stream().mapToInt(each -> Integer.parseInt(each.get("leases"))).sum()
                == MemberApplication.SHARDS + 1);
  }

  void await(String what, BooleanSupplier condition) {
    await(processes, what, condition);
  }

  /**
   * Polls a condition. A command that fails is repeated as long as all processes run, because a
   * member rejects some commands during an election.
   */
  static void await(List<BenchProcess> processes, String what, BooleanSupplier condition) {
    long begun = System.nanoTime();
    String failure = "";
    while (System.nanoTime() - begun < TIMEOUT.toNanos()) {
      try {
        if (condition.getAsBoolean()) {
          return;
        }
      } catch (CompletionException refused) {
        processes.forEach(BenchProcess::requireAlive);
        failure = "; the last failure was: " + BenchCommand.reason(refused);
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
    throw new IllegalStateException("timed out while waiting for " + what + failure);
  }

  /** Fails if a process has exited, for example because it has exceeded the memory limit. */
  void requireAlive() {
    processes.forEach(BenchProcess::requireAlive);
  }

  @Override
  public void close() throws IOException {
    try (folder) {
      processes.forEach(BenchProcess::close);
      for (MemoryLimit limit : limits) {
        limit.close();
      }
    }
  }
}
