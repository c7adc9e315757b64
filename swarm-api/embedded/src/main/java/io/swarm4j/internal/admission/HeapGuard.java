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

/**
 * Rejects requests that would enlarge the state while the manager's heap is nearly full. This class
 * is thread-safe.
 */
final class HeapGuard {
  private static final double MAX_FOR_SCOPES = 0.8;

  /**
   * The fraction of the heap above which the operator's requests are rejected. It is higher than
   * the limit for tenants, so that the operator can still act when tenants are rejected.
   */
  private static final double MAX_FOR_OPERATOR = 0.9;

  private static final double NEARLY_EMPTY = 0.125;

  private static final Duration COLLECTION_INTERVAL = Duration.ofSeconds(10);

  /**
   * The growth in heap usage, as a fraction, after which the measurement from the last forced
   * garbage collection is considered stale.
   */
  private static final double MAX_DRIFT = 0.05;

  /**
   * The number of bytes by which the swarm's state may still grow while the heap is full. This
   * keeps small requests working if the embedding application, and not the swarm, has filled the
   * heap.
   */
  private static final long ALLOWANCE = Runtime.getRuntime().maxMemory() / 200;

  private final Time time;
  private final DoubleSupplier usage;
  private final Runnable collector;
  private long collectedAt;
  private double live = -1;
  private long grownWhileFull;

  /**
   * Creates a guard.
   *
   * @param usage supplies the used fraction of the heap's old generation, including garbage
   */
  HeapGuard(Time time, DoubleSupplier usage, Runnable collector) {
    this.time = time;
    this.usage = usage;
    this.collector = collector;
  }

  /**
   * Returns a guard for this JVM's heap. Under virtual time the guard never rejects a request, so
   * that a simulation depends only on its seed.
   */
  static HeapGuard of(Time time) {
    return new HeapGuard(
        time, time instanceof VirtualTime ? () -> 0 : HeapGuard::usage, System::gc);
  }

  /**
   * Returns the used fraction of the heap. The memory pools are not inspected while the heap is
   * nearly empty, which avoids starting JMX.
   */
  private static double usage() {
    Runtime jvm = Runtime.getRuntime();
    double ofHeap = (double) (jvm.totalMemory() - jvm.freeMemory()) / jvm.maxMemory();
    return ofHeap < NEARLY_EMPTY ? ofHeap : Pools.usage();
  }

  /**
   * Throws a {@link ConflictException} if the heap is too full for a request that enlarges the
   * state.
   *
   * @param growth supplies the growth of the state in bytes; called only if the heap is full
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
    if (staysAbove(max, used)) {
      throw full();
    }
  }

  /** Checks whether the heap is too full even for the operator's requests. */
  synchronized boolean isFull() {
    double used = usage.getAsDouble();
    return used >= MAX_FOR_OPERATOR && staysAbove(MAX_FOR_OPERATOR, used);
  }

  /** Checks whether the usage reaches {@code max} even without garbage. */
  private boolean staysAbove(double max, double used) {
    if (live < 0
        || time.nanoTime() - collectedAt > COLLECTION_INTERVAL.toNanos()
        || (live < max && used > live + MAX_DRIFT)) {
      collector.run(); // Collect first, so that garbage does not cause a rejection.
      collectedAt = time.nanoTime();
      live = usage.getAsDouble();
    }
    return live >= max;
  }

  static ConflictException full() {
    return new ConflictException(
        "the manager's memory is nearly full, so it stores nothing more; remove services, configs,"
            + " secrets or records, or have the operator give the managers a larger heap. Pending"
            + " asynchronous calls also use memory, so make fewer of them at once");
  }

  /** Lazily looks up the heap's memory pools for long-lived objects. */
  private static final class Pools {
    /**
     * The heap space that is kept free for temporary copies of a large request, in bytes. This
     * reserve matters if the garbage collector lets the old generation fill the whole heap, which
     * would leave no room for those copies.
     */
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
