package io.swarm4j.agent.jvm;

/**
 * An error that unwinds the stack of a task's code when the task calls {@code exit} or is killed.
 * The runtime catches it, so it never escapes from the task's threads.
 */
final class ExitSignal extends Error {
  private static final long serialVersionUID = 1L;

  ExitSignal(int code) {
    super("exit " + code, null, false, false);
  }
}
