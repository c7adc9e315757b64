package io.swarm4j.examples.bench;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.sim.InjectedFault;
import io.swarm4j.sim.SimulatedCluster;
import io.swarm4j.sim.SimulationOptions;
import io.swarm4j.sim.Users;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.List;

/**
 * Benchmarks the simulator. A simulation runs on one thread, so the benchmark measures that
 * thread's CPU time, which is the figure least affected by other programs.
 */
final class SimBench {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final int CASES = 1_000;

  private SimBench() {}

  /**
   * Measures the simulation of one day with 100 nodes, three of them managers, 1,000 tasks, and
   * faults every hour.
   */
  static List<Measurement> day(Extent extent) {
    int samples = extent.samples();
    double[] seconds = new double[samples];
    for (int i = 0; i < samples; i++) {
      seconds[i] = cpuSeconds(() -> aDay(extent.of(24, 1)));
    }
    return List.of(
        new Measurement("sim-day: 100 nodes, 1k tasks, faults", "CPU s", seconds, false, 5, ""));
  }

  private static void aDay(int hours) {
    try (SimulatedCluster cluster =
        SimulatedCluster.start(SimulationOptions.builder().managers(3).workers(97).build())) {
      for (int i = 0; i < 10; i++) {
        Users.create(cluster, ServiceSpec.of("web" + i, "nginx").withReplicas(100));
      }
      for (int hour = 0; hour < hours; hour++) {
        cluster
            .faults()
            .during(minutes(5), minutes(8), InjectedFault.powerOff("w" + (1 + hour)))
            .during(minutes(15), minutes(16), InjectedFault.isolation("w" + (30 + hour)))
            .during(minutes(25), minutes(26), InjectedFault.leaderLoss())
            .at(minutes(35), InjectedFault.crash("web" + hour % 10, 1));
        cluster.pass(Duration.ofHours(1));
      }
      require(cluster.runningTasks() == 1_000, "1,000 tasks run after a day");
    }
  }

  private static Duration minutes(long minutes) {
    return Duration.ofMinutes(minutes);
  }

  /**
   * Measures a typical simulated test case, which starts a swarm, deploys a service, loses a node
   * and recovers.
   */
  static List<Measurement> testCase(Extent extent) {
    int samples = extent.samples();
    double[] millis = new double[samples];
    double[] thousand = new double[samples];
    aCase(0);
    for (int i = 0; i < samples; i++) {
      millis[i] = 1e3 * cpuSeconds(() -> aCase(1));
      thousand[i] =
          cpuSeconds(() -> {
            for (int seed = 0; seed < extent.of(CASES, 2); seed++) {
              aCase(seed);
            }
          });
    }
    return List.of(
        new Measurement("sim-case: deploy, kill, recover", "CPU ms", millis, false, 100, ""),
        new Measurement("sim-case: 1,000 of them", "CPU s", thousand, false, 60, ""));
  }

  private static void aCase(long seed) {
    try (SimulatedSwarm sim = SimulatedSwarm.builder().managers(3).workers(5).seed(seed).start()) {
      sim.swarm().services().create(ServiceSpec.of("web", "nginx").withReplicas(5));
      sim.awaitConverged("web");
      sim.faults().now(InjectedFault.powerOff("w1"));
      sim.pass(Duration.ofSeconds(30));
      sim.awaitConverged("web");
      sim.check();
    }
  }

  /**
   * Measures the simulation of 10,000 nodes from the start until 100,000 tasks are running. This
   * needs a heap of 2 GiB.
   */
  static List<Measurement> large(Extent extent) {
    int samples = extent.samples();
    int nodes = extent.of(10_000, 100);
    double[] seconds = new double[samples];
    double[] heap = new double[samples];
    for (int i = 0; i < samples; i++) {
      int sample = i;
      seconds[i] = cpuSeconds(() -> heap[sample] = aLargeSwarm(nodes));
    }
    return List.of(
        new Measurement("sim-large: 100k tasks, 10k nodes", "CPU s", seconds, false, 60, ""),
        new Measurement("sim-large: heap in use", "MiB", heap, false, 2_048, ""));
  }

  private static double aLargeSwarm(int nodes) {
    int tasks = 10 * nodes;
    try (SimulatedCluster cluster =
        SimulatedCluster.start(
            SimulationOptions.builder()
                .managers(3)
                .workers(nodes - 3)
                .fullEntrySize(4_096)
                .build())) {
      Users.create(cluster, ServiceSpec.of("web", "nginx").withReplicas(tasks));
      Duration limit = minutes(10);
      Duration end = cluster.time().elapsed().plus(limit);
      while (cluster.runningTasks() < tasks && cluster.time().elapsed().compareTo(end) < 0) {
        cluster.pass(Duration.ofSeconds(1));
      }
      require(cluster.runningTasks() == tasks, tasks + " tasks run within " + limit);
      System.gc();
      Runtime jvm = Runtime.getRuntime();
      return (jvm.totalMemory() - jvm.freeMemory()) / (double) (1 << 20);
    }
  }

  private static void require(boolean holds, String what) {
    if (!holds) {
      throw new IllegalStateException("the benchmark failed; it expected that " + what);
    }
  }

  private static double cpuSeconds(Runnable work) {
    long begin = THREADS.getCurrentThreadCpuTime();
    work.run();
    return (THREADS.getCurrentThreadCpuTime() - begin) / 1e9;
  }
}
