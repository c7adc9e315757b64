package io.swarm4j.agent.jvm;

import java.util.concurrent.ExecutorService;

/**
 * Adapts an executor to a resource that a task owns. Closing the resource interrupts the executor's
 * work without waiting for it.
 */
record OwnedExecutor(ExecutorService executor) implements AutoCloseable {

  @Override
  public void close() {
    executor.shutdownNow();
  }

  /**
   * Checks whether the executor has been shut down but is still running work. This also detects
   * work on virtual threads, which are not in the task's thread group.
   */
  boolean isBusy() {
    return executor.isShutdown() && !executor.isTerminated();
  }
}
