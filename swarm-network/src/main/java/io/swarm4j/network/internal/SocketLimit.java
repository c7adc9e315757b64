package io.swarm4j.network.internal;

import io.swarm4j.os.internal.HeapShare;
import io.swarm4j.os.internal.OpenFiles;

/**
 * Keeps the listening sockets of the user-space data plane from taking all file descriptors or the
 * whole heap. Admission has lower limits, but a larger state can have been stored before.
 */
public final class SocketLimit {
  /** The reason why a port beyond the limit is closed. */
  public static final String CAUSE =
      "the swarm has as many sockets as the process's heap and limit of open files allow; publish fewer ports, or raise -Xmx or ulimit -n";

  /** A socket takes about 2 KiB, and the sockets may take 60% of the heap. */
  private static final int HEAP_BYTES_PER_SOCKET = 3400;

  private SocketLimit() {}

  /** Checks whether a number of sockets allows no further one. */
  public static boolean isReachedBy(int sockets) {
    return sockets >= OpenFiles.UNCHECKED
        && sockets >= HeapShare.of(HEAP_BYTES_PER_SOCKET, 0, OpenFiles.limit() / 4 * 3);
  }
}
