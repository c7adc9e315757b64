package io.swarm4j.stream.internal;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs a piece of work on an executor whenever it is signaled, but never concurrently with itself.
 * Signals that arrive during a run are coalesced into one further run. No thread is occupied
 * between runs. This class is thread-safe.
 */
public final class SerialWork implements Runnable {
  private final Executor threads;
  private final Runnable work;

  /**
   * The number of signals that have not been handled yet. The thread that raises it from zero
   * submits the work to the executor.
   */
  private final AtomicInteger wakeUps = new AtomicInteger();

  /** Creates an instance that does not run the work until {@link #wake} is called. */
  public SerialWork(Executor threads, Runnable work) {
    this.threads = threads;
    this.work = work;
  }

  /**
   * Signals that the work must run again. This method does not block.
   *
   * @throws RejectedExecutionException if the executor rejects the work
   */
  public void wake() {
    if (wakeUps.getAndIncrement() == 0) {
      threads.execute(this);
    }
  }

  @Override
  public void run() {
    int answered = wakeUps.get();
    while (answered != 0) {
      work.run();
      answered = wakeUps.addAndGet(-answered);
    }
  }
}
