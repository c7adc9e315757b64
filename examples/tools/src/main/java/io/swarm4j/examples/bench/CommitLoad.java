package io.swarm4j.examples.bench;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * The result of writing to a {@link CommitTarget} with a fixed number of concurrent writes.
 *
 * @param perSecond the confirmed writes per second
 * @param medianMicros the median latency
 * @param p99Micros the 99th percentile of the latency
 * @param cpuMicros the processor time per write, in the client and the members together
 */
record CommitLoad(double perSecond, double medianMicros, double p99Micros, double cpuMicros) {
  private static final int KEYS = 1_000;
  private static final int MAX_COUNT = 2_000_000;

  /**
   * Keeps {@code window} writes of {@code bytes} each in flight for the given number of seconds,
   * and returns the result. The processor time is that of this JVM and its child processes.
   */
  static CommitLoad run(CommitTarget target, int window, int bytes, double seconds) {
    ProcessHandle self = ProcessHandle.current();
    return run(
        target, window, bytes, seconds, Stream.concat(Stream.of(self), self.children()).toList());
  }

  /** Runs a load, and counts the processor time of the given processes. */
  static CommitLoad run(
      CommitTarget target, int window, int bytes, double seconds, List<ProcessHandle> processes) {
    byte[] value = new byte[bytes];
    long[] nanos = new long[MAX_COUNT];
    AtomicInteger done = new AtomicInteger();
    AtomicReference<Throwable> failure = new AtomicReference<>();
    Semaphore free = new Semaphore(window);
    long cpuBefore = cpuNanos(processes);
    long begin = System.nanoTime();
    long end = begin + (long) (seconds * 1e9);
    for (int i = 0;
        (i == 0 || System.nanoTime() < end) && i < MAX_COUNT && failure.get() == null;
        i++) {
      free.acquireUninterruptibly();
      long start = System.nanoTime();
      target
          .put(i % KEYS, value)
          .whenComplete((ok, failed) -> {
            if (failed == null) {
              nanos[done.getAndIncrement()] = System.nanoTime() - start;
            } else {
              failure.set(failed);
            }
            free.release();
          });
    }
    free.acquireUninterruptibly(window);
    double took = (System.nanoTime() - begin) / 1e9;
    long cpu = cpuNanos(processes) - cpuBefore;
    if (failure.get() != null) {
      throw new IllegalStateException("an operation failed: " + failure.get(), failure.get());
    }
    long[] sorted = Arrays.copyOf(nanos, done.get());
    Arrays.sort(sorted);
    return new CommitLoad(
        sorted.length / took,
        Median.of(Arrays.stream(sorted).asDoubleStream()) / 1e3,
        sorted[(int) (sorted.length * 0.99)] / 1e3,
        cpu / 1e3 / sorted.length);
  }

  /** Formats this result as one line, which {@link #parse} reads in another process. */
  String format() {
    return perSecond + " " + medianMicros + " " + p99Micros + " " + cpuMicros;
  }

  static CommitLoad parse(String line) {
    double[] values = Stream.of(line.split(" ")).mapToDouble(Double::parseDouble).toArray();
    return new CommitLoad(values[0], values[1], values[2], values[3]);
  }

  private static long cpuNanos(List<ProcessHandle> processes) {
    return processes.stream()
        .flatMap(process -> process.info().totalCpuDuration().stream())
        .mapToLong(Duration::toNanos)
        .sum();
  }
}
