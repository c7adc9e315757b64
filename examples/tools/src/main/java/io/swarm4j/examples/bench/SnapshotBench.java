package io.swarm4j.examples.bench;

import io.swarm4j.raft.internal.JvmNetwork;
import io.swarm4j.raft.internal.RaftLog;
import io.swarm4j.raft.internal.RaftOptionsBuilder;
import io.swarm4j.raft.internal.RaftRecovery;
import io.swarm4j.raft.internal.RaftTiming;
import io.swarm4j.raft.internal.RaftTransport;
import io.swarm4j.store.internal.seal.KeyVault;
import io.swarm4j.store.internal.seal.UnlockKey;
import io.swarm4j.time.Chance;
import io.swarm4j.time.RealTime;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Benchmarks a manager with a million tasks. It measures the time to write an encrypted and synced
 * copy of the state, the longest delay of a write in the meantime, and the time of a restart.
 */
final class SnapshotBench {
  private SnapshotBench() {}

  static List<Measurement> run(Extent extent) {
    int samples = extent.samples();
    RealTime time = new RealTime();
    double[] write = new double[samples];
    double[] stall = new double[samples];
    double[] restart = new double[samples];
    for (int i = 0; i < samples; i++) {
      try (BenchFolder folder = BenchFolder.make()) {
        Path own = folder.path().resolve("m1");
        UUID group =
            RaftRecovery.restore(
                MillionTasks.view(extent.of(MillionTasks.TASKS, 10_000)),
                own,
                "m1",
                // The generated swarm state is passed directly instead of through a variable, so
                // that it can be garbage collected before the manager loads its own copy.
                time);
        long begin = System.nanoTime();
        try (SwarmTarget manager = SwarmTarget.single(log(own, group, time))) {
          restart[i] = seconds(begin);
          CommitLoad.run(manager, 1, 256, extent.smallest() ? 0.1 : 1);
          long start = System.nanoTime();
          CompletableFuture<Double> written = new CompletableFuture<>();
          Path file = folder.path().resolve("copy");
          time.newThreads("bench-snapshot")
              .newThread(() -> {
                RaftRecovery.backup(manager.view(), file, UnlockKey.create(Chance.secure()));
                written.complete(seconds(start));
              })
              .start();
          double longest = 0;
          while (!written.isDone()) {
            long put = System.nanoTime();
            manager.put(1, new byte[256]).toCompletableFuture().join();
            longest = Math.max(longest, (System.nanoTime() - put) / 1e6);
          }
          write[i] = written.join();
          stall[i] = longest;
        }
      }
    }
    return List.of(
        new Measurement("snapshot: of 1M tasks, under load", "s", write, false, 10, ""),
        new Measurement("snapshot: longest commit meanwhile", "ms", stall, false, 200, ""),
        new Measurement("snapshot: restart with 1M tasks", "s", restart, false, 15, ""));
  }

  private static double seconds(long since) {
    return (System.nanoTime() - since) / 1e9;
  }

  private static RaftLog log(Path own, UUID group, RealTime time) {
    return new RaftLog(
        RaftOptionsBuilder.builder()
            .id("m1")
            .group(group)
            .directory(own)
            .transport(new RaftTransport.InJvm(new JvmNetwork()))
            .timing(RaftTiming.IN_PROCESS)
            .keys(KeyVault.open(own, null))
            .time(time)
            .build());
  }
}
