package io.swarm4j.raft.internal.ratis;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Detects a disk that keeps refusing the leader's snapshot. Ratis reports such a failure only to
 * the leader, which retries without end. This class is thread-safe.
 */
final class SnapshotFailures {
  private static final int MAX_ATTEMPTS = 3;

  private final AtomicInteger failedAttempts = new AtomicInteger();
  private final Consumer<Throwable> diskFailed;

  SnapshotFailures(Consumer<Throwable> diskFailed) {
    this.diskFailed = diskFailed;
  }

  /** Records that the member has failed to process a part of a snapshot. */
  void failed(Throwable failure) {
    if (comesFromDisk(failure) && failedAttempts.incrementAndGet() >= MAX_ATTEMPTS) {
      diskFailed.accept(failure);
    }
  }

  /** Forgets the failures so far, because the member has installed a snapshot. */
  void installed() {
    failedAttempts.set(0);
  }

  /**
   * Checks whether a file operation of the JDK has failed. The exception's type does not suffice,
   * because Ratis also throws a plain {@link IOException} for a part that arrives out of order.
   */
  private static boolean comesFromDisk(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      StackTraceElement[] trace = cause.getStackTrace();
      if (cause instanceof IOException
          && trace.length > 0
          && "java.base".equals(trace[0].getModuleName())) {
        return true;
      }
    }
    return false;
  }
}
