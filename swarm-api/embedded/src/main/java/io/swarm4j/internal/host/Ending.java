package io.swarm4j.internal.host;

import io.swarm4j.internal.calls.UpdateCall;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;

/** Signals that a swarm has been closed or detached. This class is thread-safe. */
public final class Ending {
  private final Queue<Runnable> actions = new ConcurrentLinkedQueue<>();
  private final CountDownLatch ended = new CountDownLatch(1);

  /** Registers an action that runs at the end, before the waiting threads continue. */
  void onEnd(Runnable action) {
    actions.add(action);
  }

  /** Signals the end. Further calls have no effect. */
  public void signal() {
    try {
      for (Runnable action = actions.poll(); action != null; action = actions.poll()) {
        action.run();
      }
    } finally {
      ended.countDown();
    }
  }

  /** Blocks until the end. */
  public void await() throws InterruptedException {
    UpdateCall.refuseBlocking();
    ended.await();
  }
}
