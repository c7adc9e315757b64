package io.swarm4j.agent.jvm;

import io.swarm4j.agent.internal.Unwinding;

/**
 * An error that unwinds the stack of a task's code when the task calls {@code exit} or is killed.
 * The runtime catches it, so it never escapes from the task's threads.
 */
final class ExitSignal extends Error implements Unwinding {
  private static final long serialVersionUID = 1L;

  /**
   * Returns a signal for the calling thread to throw. If the task's code has started that thread by
   * itself, the signal ends the thread without being reported as an uncaught exception.
   */
  static ExitSignal forCurrentThread(int code) {
    Thread current = Thread.currentThread();
    if (current.getUncaughtExceptionHandler() instanceof ThreadGroup group) {
      current.setUncaughtExceptionHandler((thread, failure) -> {
        if (!(failure instanceof ExitSignal)) {
          group.uncaughtException(thread, failure);
        }
      });
    }
    return new ExitSignal(code);
  }

  private ExitSignal(int code) {
    super("exit " + code, null, false, false);
  }
}
