package io.swarm4j.os.internal;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** Reads the process's limit of open files, which all sockets count against. */
public final class OpenFiles {
  /**
   * The number of descriptors that every process can spare. Callers that need no more should not
   * call {@link #limit}, because its first call loads a library.
   */
  public static final int UNCHECKED = 256;

  private OpenFiles() {}

  /** Returns the limit, or {@link Long#MAX_VALUE} if the platform has none or does not tell it. */
  public static long limit() {
    return ModuleLayer.boot().findModule("jdk.management").isPresent()
            && ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean os
        ? os.getMaxFileDescriptorCount()
        : Long.MAX_VALUE;
  }
}
