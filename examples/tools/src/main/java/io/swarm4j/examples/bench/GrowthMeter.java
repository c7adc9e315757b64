package io.swarm4j.examples.bench;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Records the processor time and the allocated memory of the steps of one workload. */
final class GrowthMeter {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /** The cost of a step in all Java threads, which excludes the compiler and the collector. */
  record Cost(double millis, double megabytes) {}

  private final Map<String, Cost> costs = new LinkedHashMap<>();

  void step(String name, Runnable work) {
    Map<Long, Long> before = cpuNanos();
    long allocated = THREADS.getTotalThreadAllocatedBytes();
    work.run();
    double megabytes = (THREADS.getTotalThreadAllocatedBytes() - allocated) / 1e6;
    long nanos =
        cpuNanos().entrySet().stream()
            .mapToLong(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0L))
            .sum();
    costs.put(name, new Cost(nanos / 1e6, megabytes));
  }

  /** Measures a step that does some work for each number below {@code count}. */
  void each(String name, int count, IntConsumer work) {
    step(name, () -> IntStream.range(0, count).forEach(work));
  }

  Map<String, Cost> costs() {
    return costs;
  }

  private static Map<Long, Long> cpuNanos() {
    Map<Long, Long> nanos = new HashMap<>();
    for (long thread : THREADS.getAllThreadIds()) {
      nanos.put(thread, THREADS.getThreadCpuTime(thread));
    }
    nanos.values().removeIf(time -> time < 0);
    return nanos;
  }
}
