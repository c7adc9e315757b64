package io.swarm4j.agent.internal;

/**
 * Implemented by library classes that wrap a user's task code. The runtime uses the package of the
 * user's class, rather than that of the wrapper, to decide which threads belong to a task.
 */
public interface CodeAdapter {

  /** Returns the class of the wrapped user code. */
  Class<?> origin();

  /**
   * Returns the class of the user code that {@code code} wraps, or the class of {@code code} itself
   * if it is not an adapter.
   */
  static Class<?> originOf(Object code) {
    return code instanceof CodeAdapter adapter ? adapter.origin() : code.getClass();
  }
}
