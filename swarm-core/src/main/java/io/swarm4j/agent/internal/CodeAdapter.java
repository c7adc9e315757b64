package io.swarm4j.agent.internal;

/** Code of this library that stands for a user's, whose package tells the threads of a task. */
public interface CodeAdapter {

  /** The class of the user's code. */
  Class<?> origin();

  /** The class of {@code code}, or of what it stands for. */
  static Class<?> originOf(Object code) {
    return code instanceof CodeAdapter adapter ? adapter.origin() : code.getClass();
  }
}
