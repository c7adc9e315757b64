package io.swarm4j.os.internal;

/**
 * Sizes caches and buffers relative to the maximum heap, so that a manager with a small heap has
 * room for its state.
 */
public final class HeapShare {
  private HeapShare() {}

  /**
   * Returns the maximum heap size divided by {@code divisor}, clamped to the range from {@code min}
   * to {@code max}.
   */
  public static long of(int divisor, long min, long max) {
    return Math.max(min, Math.min(max, Runtime.getRuntime().maxMemory() / divisor));
  }
}
