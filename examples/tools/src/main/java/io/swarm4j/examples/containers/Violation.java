package io.swarm4j.examples.containers;

/** Thrown when the checked program has broken a promise, as opposed to a fault of the checker. */
final class Violation extends RuntimeException {
  private static final long serialVersionUID = 1;

  Violation(String message) {
    super(message);
  }
}
