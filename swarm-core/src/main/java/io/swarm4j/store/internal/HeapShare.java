package io.swarm4j.store.internal;

/** Sizes a cache or buffer so that a manager with a small heap keeps room for its state. */
public final class HeapShare {
  private HeapShare() {}

  /** The maximum heap divided by {@code divisor}, within two bounds. */
  public static long of(int divisor, long min, long max) {
    return Math.max(min, Math.min(max, Runtime.getRuntime().maxMemory() / divisor));
  }
}
