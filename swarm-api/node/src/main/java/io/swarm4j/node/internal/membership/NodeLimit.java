package io.swarm4j.node.internal.membership;

import com.sun.management.UnixOperatingSystemMXBean;
import io.swarm4j.model.ConflictException;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;

/**
 * How many nodes a leader can serve: each session takes heap and a file descriptor. One node too
 * many would cost all others their sessions, so it is refused when it joins.
 *
 * @param heapBytes the most that the JVM's heap may grow to
 * @param openFiles gives the process's limit of open files
 */
record NodeLimit(long heapBytes, LongSupplier openFiles) {
  private static final long MIB = 1 << 20;

  /** A node with one task keeps a fifth of this; the rest is for more tasks and the collector. */
  private static final long HEAP_PER_NODE = 128 << 10;

  private static final long OTHER_HEAP = 64 * MIB;
  private static final long OTHER_FILES = 512;

  /** What any manager serves; asking for the limit of files loads a library. */
  private static final int ALWAYS = 100;

  static NodeLimit ofThisProcess() {
    return new NodeLimit(Runtime.getRuntime().maxMemory(), NodeLimit::openFileLimit);
  }

  private static long openFileLimit() {
    return ModuleLayer.boot().findModule("jdk.management").isPresent()
            && ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean os
        ? os.getMaxFileDescriptorCount()
        : Long.MAX_VALUE;
  }

  /**
   * Checks that one more node may join.
   *
   * @throws ConflictException with the limit that is reached
   */
  void requireRoom(int nodes) {
    if (nodes < ALWAYS) {
      return;
    }
    if (nodes >= (heapBytes - OTHER_HEAP) / HEAP_PER_NODE) {
      throw full(nodes, "heap of " + heapBytes / MIB + " MiB", "-Xmx by 128 MiB");
    }
    long files = openFiles.getAsLong();
    if (nodes >= files - OTHER_FILES) {
      throw full(nodes, "limit of " + files + " open files", "ulimit -n by 1000");
    }
  }

  private static ConflictException full(int nodes, String limit, String remedy) {
    return new ConflictException(
        "the swarm has "
            + nodes
            + " nodes, and its leader can serve no more with its "
            + limit
            + "; remove nodes that are down, or raise "
            + remedy
            + " for every 1000 further nodes on all managers");
  }
}
