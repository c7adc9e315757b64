package io.swarm4j.examples.bench;

import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UsageReport;
import io.swarm4j.node.SwarmNode;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Benchmarks collecting the resource usage of 1,000 Java tasks on three managers and two workers
 * that communicate over TLS. It measures the latency of a query on a follower, and the CPU usage of
 * all nodes together.
 */
final class UsageBench {
  private static final int TASKS = 1_000;
  private static final int MANAGERS = 3;
  private static final int NODES = 5;
  private static final int QUESTIONS = 20;
  private static final Duration LIMIT = Duration.ofMinutes(5);

  /**
   * The assumed interval between two usage queries. The benchmark reports the CPU time of one query
   * as a percentage of this interval. The autoscaler queries at the same interval.
   */
  private static final Duration PERIOD = Duration.ofSeconds(5);

  /**
   * The image of the tasks. Each task wakes up periodically, so that every usage sample differs
   * from the previous one.
   */
  private static final JvmImages IMAGES =
      JvmImages.builder()
          .image(
              "app",
              task -> {
                Thread.currentThread().setName("bench-task");
                while (!task.stopping()) {
                  LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
                }
              })
          .build();

  private UsageBench() {}

  static List<Measurement> run(Extent extent) {
    int tasks = extent.of(TASKS, 10);
    ArrayDeque<SwarmNode> nodes = new ArrayDeque<>();
    try (BenchFolder folder = BenchFolder.make()) {
      try {
        Swarm follower = start(folder, extent.of(NODES, 2), nodes);
        follower.services().create(ServiceSpec.of("web", "app").withReplicas(tasks));
        follower.services().awaitConverged("web", LIMIT);
        return measure(follower, tasks, extent);
      } finally {
        nodes.forEach(SwarmNode::close);
      }
    }
  }

  private static Swarm start(BenchFolder folder, int count, ArrayDeque<SwarmNode> nodes) {
    Swarm follower = null;
    for (int i = 0; i < count; i++) {
      SwarmNode node =
          SwarmNode.builder(folder.path().resolve("n" + i))
              .hostname("n" + i)
              .listen("127.0.0.1:0")
              .images(IMAGES)
              .start();
      nodes.push(node);
      SwarmNode first = nodes.getLast();
      if (i == 0) {
        node.init();
      } else {
        NodeRole role = i < MANAGERS ? NodeRole.MANAGER : NodeRole.WORKER;
        node.join(first.joinToken(role), first.address(), role);
        follower = i == 1 ? node.swarm() : follower;
      }
    }
    if (follower == null
        || !follower.await(
            view ->
                view.nodes().stream().filter(one -> one.status().state() == NodeState.READY).count()
                    == count,
            LIMIT)) {
      throw new IllegalStateException("the nodes did not become ready");
    }
    return follower;
  }

  private static List<Measurement> measure(Swarm swarm, int tasks, Extent extent) {
    int questions = extent.of(QUESTIONS, 1);
    double[] millis = new double[extent.samples()];
    double[] percent = new double[extent.samples()];
    for (int sample = -extent.of(1, 0); sample < millis.length; sample++) {
      long waited = 0;
      long cpu = cpuOfNodes();
      for (int i = 0; i < questions; i++) {
        LockSupport.parkNanos(Duration.ofMillis(extent.of(250, 0)).toNanos());
        long begin = System.nanoTime();
        UsageReport report = swarm.usage();
        waited += System.nanoTime() - begin;
        if (report.tasks().size() < tasks) {
          throw new IllegalStateException("tasks are missing: " + report.missing());
        }
      }
      if (sample >= 0) {
        millis[sample] = waited / 1e6 / questions;
        percent[sample] = 100.0 * Math.max(0, cpuOfNodes() - cpu) / questions / PERIOD.toNanos();
      }
    }
    return List.of(
        new Measurement("usage: 1,000 tasks, from a follower", "ms", millis, false, 50, ""),
        new Measurement("usage: 1,000 tasks, every 5 s", "% of a core", percent, false, 1, ""));
  }

  /** Returns the CPU time of all Java threads except those of the tasks, in nanoseconds. */
  private static long cpuOfNodes() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long nanos = 0;
    for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
      if (thread != null && !thread.getThreadName().equals("bench-task")) {
        nanos += Math.max(0, threads.getThreadCpuTime(thread.getThreadId()));
      }
    }
    return nanos;
  }
}
