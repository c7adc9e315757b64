package io.swarm4j.model;

import io.swarm4j.model.internal.Disclosure;
import org.jspecify.annotations.Nullable;

/**
 * Root of all exceptions that Swarm4J throws on purpose.
 *
 * <p>Its children map one to one to what the Engine API answers: {@link InvalidSpecException} 400,
 * {@link PermissionDeniedException} 403, {@link NotFoundException} 404, {@link ConflictException}
 * 409, {@link UnavailableException} 503. A message never has a join token or a key, even if one was
 * given in place of something else.
 */
public class SwarmException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public SwarmException(String message) {
    super(withoutCredentials(message));
  }

  public SwarmException(String message, Throwable cause) {
    super(withoutCredentials(message), cause);
  }

  private static @Nullable String withoutCredentials(@Nullable String message) {
    return message == null ? null : Disclosure.withoutCredentials(message);
  }
}
