package io.swarm4j.agent.jvm;

import java.util.concurrent.ExecutorService;

/** An executor as a resource of a task. Closing interrupts its work, and does not wait. */
record OwnedExecutor(ExecutorService executor) implements AutoCloseable {

  @Override
  public void close() {
    executor.shutdownNow();
  }

  /** Whether work still runs after the close, also on virtual threads, which have no group. */
  boolean isBusy() {
    return executor.isShutdown() && !executor.isTerminated();
  }
}
