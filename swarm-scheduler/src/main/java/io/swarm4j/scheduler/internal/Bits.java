package io.swarm4j.scheduler.internal;

/** Operations on bit sets that are stored as {@code long} arrays. */
final class Bits {
  private Bits() {}

  static int words(int size) {
    return (size + 63) >>> 6;
  }

  static boolean has(long[] bits, int i) {
    return (bits[i >>> 6] & 1L << i) != 0;
  }

  static void set(long[] bits, int i, boolean on) {
    if (on) {
      bits[i >>> 6] |= 1L << i;
    } else {
      bits[i >>> 6] &= ~(1L << i);
    }
  }
}
