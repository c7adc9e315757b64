package io.swarm4j.model;

/** The caller is not permitted to perform the operation. */
public class PermissionDeniedException extends SwarmException {
  private static final long serialVersionUID = 1L;

  public PermissionDeniedException(String message) {
    super(message);
  }

  public PermissionDeniedException(String message, Throwable cause) {
    super(message, cause);
  }
}
