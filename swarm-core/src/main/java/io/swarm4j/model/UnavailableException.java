package io.swarm4j.model;

/**
 * Thrown when the swarm cannot serve a request at the moment, for example because it has no leader,
 * is closed, or cannot write to its disk.
 */
public class UnavailableException extends SwarmException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception with the given message.
   *
   * @param message the detail message
   */
  public UnavailableException(String message) {
    super(message);
  }

  /**
   * Creates an exception with the given message and cause.
   *
   * @param message the detail message
   * @param cause the underlying failure
   */
  public UnavailableException(String message, Throwable cause) {
    super(message, cause);
  }
}
