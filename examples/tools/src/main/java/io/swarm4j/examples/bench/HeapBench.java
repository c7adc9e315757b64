package io.swarm4j.examples.bench;

import io.swarm4j.Shard;
import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.List;

/**
 * Measures the heap usage of a running task in the store, including all indexes, with a million
 * tasks on 10,000 nodes. It also measures the heap usage of a shard in the manager and the agent
 * together, excluding its thread's stack.
 */
final class HeapBench {
  private HeapBench() {}

  static List<Measurement> run(Extent extent) {
    int tasks = extent.of(MillionTasks.TASKS, 10_000);
    long before = used();
    View view = MillionTasks.view(tasks);
    double perTask = (used() - before) / (double) tasks;
    if (view.taskCount() != tasks) {
      throw new IllegalStateException("the view holds " + view.taskCount() + " tasks");
    }
    return List.of(
        new Measurement(
            "heap: per task at 1M tasks",
            "bytes",
            new double[] {perTask},
            false,
            500,
            "SwarmKit 15,000 bytes"),
        shard(extent.of(1_000, 20)));
  }

  private static Measurement shard(int count) {
    long few = withShards(1);
    double perShard = (withShards(count + 1) - few) / (double) count;
    return new Measurement("heap: per shard", "bytes", new double[] {perShard}, false, 10_000, "");
  }

  private static long withShards(int count) {
    Workers workers = Workers.builder().sharded("part", count, Shard::awaitEnd).build();
    try (Swarm swarm = Swarm.builder().declare(workers).start()) {
      Waits.converged(swarm.services().await("part", Duration.ofMinutes(2), Duration.ZERO));
      return used();
    }
  }

  private static long used() {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 4; i++) {
      System.gc();
      Runtime runtime = Runtime.getRuntime();
      least = Math.min(least, runtime.totalMemory() - runtime.freeMemory());
    }
    return least;
  }
}
