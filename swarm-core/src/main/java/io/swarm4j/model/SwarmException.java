package io.swarm4j.model;

import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.Printable;
import org.jspecify.annotations.Nullable;

/**
 * The base class of the exceptions with which Swarm4J reports a failed operation.
 *
 * <p>The main subclasses correspond to status codes of the Engine API: {@link InvalidSpecException}
 * to 400, {@link PermissionDeniedException} to 403, {@link NotFoundException} to 404, {@link
 * ConflictException} to 409, and {@link UnavailableException} to 503. Join tokens and keys are
 * removed from every message, in case a user passed one in the wrong field.
 */
public class SwarmException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception with the given message.
   *
   * @param message the detail message, from which join tokens and keys are removed
   */
  public SwarmException(String message) {
    super(withoutCredentials(message));
  }

  /**
   * Creates an exception with the given message and cause.
   *
   * @param message the detail message, from which join tokens and keys are removed
   * @param cause the underlying failure
   */
  public SwarmException(String message, Throwable cause) {
    super(withoutCredentials(message), cause);
  }

  private static @Nullable String withoutCredentials(@Nullable String message) {
    return message == null
        ? null
        : Printable.withLineBreaks(Disclosure.withoutCredentials(message));
  }
}
