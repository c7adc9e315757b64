package io.swarm4j.internal.host;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.RealTime;

/** Installs the shutdown hook that an application has requested from the swarm's builder. */
public final class ExitHook {
  private ExitHook() {}

  /**
   * Makes the JVM run {@code end} when it exits. The hook is removed only when the swarm has ended,
   * so a JVM that exits while another thread closes the swarm waits for that thread.
   *
   * @throws UnavailableException if the JVM is exiting already. In that case, {@code end} has run
   */
  public static void install(String swarm, Runnable end, Ending ending) {
    // The name must not begin like those of the swarm's threads, for which closing does not block.
    Thread hook = new RealTime().newThreads("exit-of-swarm-" + swarm).newThread(end);
    try {
      Runtime.getRuntime().addShutdownHook(hook);
    } catch (IllegalStateException exiting) {
      end.run();
      throw new UnavailableException(
          "swarm " + swarm + " cannot start, because the JVM is exiting", exiting);
    }
    ending.onEnd(() -> remove(hook));
  }

  private static void remove(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException exiting) {
      // The hook is running, and finds that the swarm has ended.
    }
  }
}
