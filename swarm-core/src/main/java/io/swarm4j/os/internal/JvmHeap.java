package io.swarm4j.os.internal;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the heap of this JVM through JMX, which is not loaded while the heap is nearly empty. */
record JvmHeap(boolean appearsEmpty) implements Heap {
  private static final long MAX_BYTES = Runtime.getRuntime().maxMemory();
  private static final double NEARLY_EMPTY = 0.125;

  /**
   * The heap space that is kept free for temporary copies of a large request, in bytes. This
   * reserve matters if the garbage collector lets the old generation fill the whole heap, which
   * would leave no room for those copies.
   */
  private static final long HEADROOM = HeapShare.of(6, 0, 24 << 20);

  /**
   * G1 does not report a marking cycle that frees nothing, and its full collection comes too late.
   * In a heap that is nearly full, G1 marks and reclaims old regions within a few pauses of this
   * collector, so each pause counts as {@link #G1_STEP} of a collection.
   */
  private static final String G1_PAUSES = "G1 Young Generation";

  private static final double G1_STEP = 0.25;

  /** Matches the collectors that count young collections or the phases of a concurrent one. */
  private static final Pattern PARTIAL = Pattern.compile("Pauses|Minor|Concurrent|scavenge");

  static volatile boolean claimed;

  @Override
  public double used() {
    if (appearsEmpty) {
      return 0;
    }
    Runtime jvm = Runtime.getRuntime();
    double ofHeap = (double) (jvm.totalMemory() - jvm.freeMemory()) / MAX_BYTES;
    return ofHeap < NEARLY_EMPTY ? ofHeap : fullest(MemoryPoolMXBean::getUsage);
  }

  @Override
  public double collections() {
    double count = 0;
    for (GarbageCollectorMXBean each : Beans.COLLECTORS) {
      count +=
          (double) each.getCollectionCount() * (each.getName().equals(G1_PAUSES) ? G1_STEP : 1);
    }
    return count;
  }

  @Override
  public double usedAfterCollection() {
    return Beans.IS_G1 ? used() : Math.min(used(), fullest(MemoryPoolMXBean::getCollectionUsage));
  }

  @Override
  public long capacity() {
    return Beans.TENURED.stream()
        .mapToLong(pool -> pool.getUsage().getMax())
        .filter(max -> max > 0)
        .max()
        .orElse(MAX_BYTES);
  }

  @Override
  public long youngBytes() {
    return Math.max(0, MAX_BYTES - capacity());
  }

  @Override
  public long freeBytes() {
    return MAX_BYTES - Beans.TENURED.stream().mapToLong(pool -> pool.getUsage().getUsed()).sum();
  }

  @Override
  public void collect() {
    if (claimed) {
      System.gc();
    }
  }

  private static double fullest(Function<MemoryPoolMXBean, @Nullable MemoryUsage> reading) {
    double fullest = 0;
    long total = HEADROOM;
    for (MemoryPoolMXBean pool : Beans.TENURED) {
      MemoryUsage usage = reading.apply(pool);
      if (usage != null && usage.getMax() > 0) {
        fullest = Math.max(fullest, (double) usage.getUsed() / usage.getMax());
        total += usage.getUsed();
      }
    }
    return Math.max(fullest, (double) total / MAX_BYTES);
  }

  /** Lazily looks up the memory pools for long-lived objects, and their collectors. */
  private static final class Beans {
    static final List<MemoryPoolMXBean> TENURED =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
            .toList();

    static final List<GarbageCollectorMXBean> COLLECTORS =
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(each -> !PARTIAL.matcher(each.getName()).find())
            .filter(Beans::collectsTenured)
            .toList();

    static final boolean IS_G1 =
        COLLECTORS.stream().anyMatch(each -> each.getName().equals(G1_PAUSES));

    private static boolean collectsTenured(GarbageCollectorMXBean collector) {
      List<String> pools = List.of(collector.getMemoryPoolNames());
      return TENURED.stream().anyMatch(pool -> pools.contains(pool.getName()));
    }
  }
}
