package io.swarm4j.spring;

import io.swarm4j.time.RealTime;
import java.util.concurrent.CountDownLatch;

/**
 * Keeps the JVM from exiting when the application's main method returns. All threads of a swarm are
 * daemon threads, so an application without a web server would otherwise end before its workers
 * have done anything. This class is thread-safe.
 */
final class KeepAlive implements AutoCloseable {
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread =
      new RealTime().newThreads("swarm-keep-alive").newThread(this::awaitClose);

  /** Starts a thread that is not a daemon thread. Does nothing if it was started before. */
  synchronized void start() {
    if (thread.getState() == Thread.State.NEW) {
      thread.setDaemon(false);
      thread.start();
    }
  }

  private void awaitClose() {
    try {
      closed.await();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  /** Lets the JVM exit, and waits for the thread to end. */
  @Override
  public void close() {
    closed.countDown();
    try {
      thread.join();
    } catch (InterruptedException hurry) {
      Thread.currentThread().interrupt();
    }
  }
}
