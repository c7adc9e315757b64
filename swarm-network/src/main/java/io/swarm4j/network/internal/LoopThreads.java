package io.swarm4j.network.internal;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A factory for the daemon threads of one component, which can also wait for these threads to exit.
 * This class is thread-safe.
 */
public final class LoopThreads extends DefaultThreadFactory {
  private final String prefix;
  private final List<Thread> threads = new CopyOnWriteArrayList<>();

  /**
   * Creates a factory.
   *
   * @param prefix the start of each thread's name, to which a sequence number is appended
   */
  public LoopThreads(String prefix) {
    super(prefix, true);
    this.prefix = prefix;
  }

  @Override
  protected synchronized Thread newThread(Runnable work, String name) {
    Thread thread = super.newThread(work, prefix + (threads.size() + 1));
    threads.add(thread);
    return thread;
  }

  /** Waits for all threads of this factory to exit, for at most {@code limit} per thread. */
  public void join(Duration limit) throws InterruptedException {
    for (Thread thread : threads) {
      thread.join(limit.toMillis());
    }
  }
}
