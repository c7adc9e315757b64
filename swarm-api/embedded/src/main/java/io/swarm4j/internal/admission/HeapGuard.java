package io.swarm4j.internal.admission;

import io.swarm4j.model.ConflictException;
import io.swarm4j.store.internal.HeapShare;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/** Tells whether the heap is too full to store more. Thread-safe. */
final class HeapGuard {
  private static final double MAX_FOR_SCOPES = 0.8;

  /** The operator still has room when tenants are refused. */
  private static final double MAX_FOR_OPERATOR = 0.9;

  private static final double NEARLY_EMPTY = 0.125;

  private static final Duration COLLECTION_INTERVAL = Duration.ofSeconds(10);

  /** After this much growth, the result of the last collection is outdated. */
  private static final double MAX_DRIFT = 0.05;

  /** An application may fill the heap by itself. Its swarm can then still grow by this much. */
  private static final long ALLOWANCE = Runtime.getRuntime().maxMemory() / 200;

  private final Time time;
  private final DoubleSupplier usage;
  private final Runnable collector;
  private long collectedAt;
  private double live = -1;
  private long grownWhileFull;

  /**
   * @param usage the share of the space for long-lived objects that is taken, garbage included
   */
  HeapGuard(Time time, DoubleSupplier usage, Runnable collector) {
    this.time = time;
    this.usage = usage;
    this.collector = collector;
  }

  /** One that never refuses on virtual time, where a run must follow from its seed. */
  static HeapGuard of(Time time) {
    return new HeapGuard(
        time, time instanceof VirtualTime ? () -> 0 : HeapGuard::usage, System::gc);
  }

  /** A heap that is nearly empty needs no look at its pools, for which JMX would have to start. */
  private static double usage() {
    Runtime jvm = Runtime.getRuntime();
    double ofHeap = (double) (jvm.totalMemory() - jvm.freeMemory()) / jvm.maxMemory();
    return ofHeap < NEARLY_EMPTY ? ofHeap : Pools.usage();
  }

  /**
   * Refuses a request that makes the state larger if there is no room.
   *
   * @param growth in bytes; asked only if the heap is full
   */
  synchronized void requireRoom(String scope, LongSupplier growth) {
    double max = scope.isEmpty() ? MAX_FOR_OPERATOR : MAX_FOR_SCOPES;
    double used = usage.getAsDouble();
    if (used < MAX_FOR_SCOPES) {
      grownWhileFull = 0;
    }
    if (used < max) {
      return;
    }
    long grown = Math.max(0, grownWhileFull + growth.getAsLong());
    if (grown <= ALLOWANCE) {
      grownWhileFull = grown;
      return;
    }
    if (live < 0
        || time.nanoTime() - collectedAt > COLLECTION_INTERVAL.toNanos()
        || (live < max && used > live + MAX_DRIFT)) {
      collector.run(); // garbage must not cause a refusal
      collectedAt = time.nanoTime();
      live = usage.getAsDouble();
    }
    if (live >= max) {
      throw full();
    }
  }

  static ConflictException full() {
    return new ConflictException(
        "the manager's memory is nearly full, so it stores nothing more; remove services, configs,"
            + " secrets or records, or have the operator give the managers a larger heap");
  }

  /** The heap's pools for long-lived objects, looked up at first use. */
  private static final class Pools {
    /** For the copies of a large request, where that pool can take the whole heap. */
    private static final long HEADROOM = HeapShare.of(6, 0, 24 << 20);

    private static final List<MemoryPoolMXBean> TENURED =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
            .toList();

    static double usage() {
      double fullest = 0;
      for (MemoryPoolMXBean pool : TENURED) {
        MemoryUsage now = pool.getUsage();
        if (now.getMax() > 0) {
          fullest = Math.max(fullest, (double) now.getUsed() / now.getMax());
          fullest =
              Math.max(
                  fullest, (double) (now.getUsed() + HEADROOM) / Runtime.getRuntime().maxMemory());
        }
      }
      return fullest;
    }
  }
}
