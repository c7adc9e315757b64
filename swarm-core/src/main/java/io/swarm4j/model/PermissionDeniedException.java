package io.swarm4j.model;

/** Thrown when the caller is not permitted to perform the requested operation. */
public class PermissionDeniedException extends SwarmException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception with the given message.
   *
   * @param message the detail message
   */
  public PermissionDeniedException(String message) {
    super(message);
  }

  /**
   * Creates an exception with the given message and cause.
   *
   * @param message the detail message
   * @param cause the underlying failure
   */
  public PermissionDeniedException(String message, Throwable cause) {
    super(message, cause);
  }
}
