package io.swarm4j.node.internal.membership;

import io.swarm4j.model.ConflictException;
import io.swarm4j.os.internal.OpenFiles;
import java.util.function.LongSupplier;

/**
 * Limits the number of nodes to what the leader can serve, given that each session needs heap and a
 * file descriptor. A node beyond the limit is rejected when it joins, because an overloaded leader
 * would lose the sessions of all nodes.
 *
 * @param heapBytes the maximum heap size of the JVM
 * @param openFiles returns the process's limit on open files
 */
record NodeLimit(long heapBytes, LongSupplier openFiles) {
  private static final long MIB = 1 << 20;

  /**
   * The heap budget for each node, in bytes. A node with one task retains a fifth of this amount.
   * The rest is headroom for more tasks and for the garbage collector.
   */
  private static final long HEAP_PER_NODE = 128 << 10;

  private static final long OTHER_HEAP = 64 * MIB;
  private static final long OTHER_FILES = 512;

  /**
   * The number of nodes from which the leader checks that it has enough heap and file descriptors
   * for another node. Smaller swarms skip the check, because reading the limit on open files loads
   * a library.
   */
  private static final int UNCHECKED_NODES = 100;

  static NodeLimit ofThisProcess() {
    return new NodeLimit(Runtime.getRuntime().maxMemory(), OpenFiles::limit);
  }

  /**
   * Checks that the leader can serve one more node.
   *
   * @throws ConflictException if the heap or the limit on open files is too small; the message
   *     names the limit
   */
  void requireRoom(int nodes) {
    if (nodes < UNCHECKED_NODES) {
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
