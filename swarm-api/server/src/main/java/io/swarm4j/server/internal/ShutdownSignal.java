package io.swarm4j.server.internal;

import java.util.concurrent.CountDownLatch;

/**
 * Lets a command wait for Ctrl-C or SIGTERM, and delays the JVM's exit until the command has
 * finished cleaning up.
 */
public final class ShutdownSignal implements AutoCloseable {
  private final CountDownLatch asked = new CountDownLatch(1);
  private final CountDownLatch done = new CountDownLatch(1);
  private volatile Runnable interruption = () -> {};

  ShutdownSignal() {
    Runtime.getRuntime().addShutdownHook(new Thread(this::end, "swarm4j-end"));
  }

  void await() throws InterruptedException {
    asked.await();
  }

  /** Ends {@link #await} as a signal does, but without shutting down the JVM. */
  void request() {
    asked.countDown();
  }

  boolean isRequested() {
    return asked.getCount() == 0;
  }

  /**
   * Sets an action that runs as soon as the JVM begins to shut down. A command uses the action to
   * abort a blocking step, such as joining a swarm.
   */
  void interruptBy(Runnable action) {
    interruption = action;
  }

  private void end() {
    asked.countDown();
    interruption.run();
    try {
      done.await();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  /** Reports that the command has finished, which lets the JVM exit. */
  @Override
  public void close() {
    done.countDown();
  }
}
