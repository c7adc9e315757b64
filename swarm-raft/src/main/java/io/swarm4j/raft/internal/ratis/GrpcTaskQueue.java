package io.swarm4j.raft.internal.ratis;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * Makes a cached thread pool keep a task for which the JVM cannot start a thread, instead of
 * throwing an error. gRPC does not expect that error from its executor. It would lose the call
 * together with its deadline, so a read or the replication to a follower would hang for ever.
 *
 * <p>Ratis offers no way to replace the executor of its channels, so this class reconfigures the
 * pool. The pool still passes tasks directly to its idle threads. If none is idle, the thread
 * factory declines, and the pool passes the task to this class as rejected. This class queues the
 * task, and has the pool start a thread in a call whose error it can catch.
 *
 * <p>This class is thread-safe. The thread factory serves only the thread that holds its lock.
 */
final class GrpcTaskQueue implements AutoCloseable {
  private final ThreadPoolExecutor pool;
  private final ThreadFactory formerFactory;
  private final RejectedExecutionHandler formerHandler;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

  GrpcTaskQueue(ThreadPoolExecutor pool) {
    this.pool = pool;
    formerFactory = pool.getThreadFactory();
    formerHandler = pool.getRejectedExecutionHandler();
    pool.setRejectedExecutionHandler((task, _) -> enqueue(task));
    pool.setThreadFactory(work -> Thread.holdsLock(this) ? formerFactory.newThread(work) : null);
  }

  private void enqueue(Runnable task) {
    if (pool.isShutdown()) {
      formerHandler.rejectedExecution(task, pool);
    } else {
      waiting.add(task);
      tryAssignThread();
    }
  }

  /** Tries again to find a thread for each waiting task. Call this method periodically. */
  void retry() {
    int missing = waiting.size();
    while (missing > 0 && tryAssignThread()) {
      missing--;
    }
  }

  private synchronized boolean tryAssignThread() {
    try {
      pool.execute(this::runWaiting);
      return true;
    } catch (OutOfMemoryError noThread) {
      return false;
    }
  }

  private void runWaiting() {
    for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
      task.run();
    }
  }

  /** Restores the pool's settings, so that the pool does not keep this class loader in memory. */
  @Override
  public void close() {
    pool.setThreadFactory(formerFactory);
    pool.setRejectedExecutionHandler(formerHandler);
    retry();
  }
}
