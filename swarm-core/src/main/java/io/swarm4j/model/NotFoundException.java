package io.swarm4j.model;

import io.swarm4j.model.internal.Printable;

/** Thrown when the swarm has no object with the requested id or name. */
public class NotFoundException extends SwarmException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception with the given message.
   *
   * @param message the detail message
   */
  public NotFoundException(String message) {
    super(Printable.line(message));
  }

  /**
   * {@return an exception with a message in Docker's wording, such as {@code service web not
   * found}}
   *
   * @param kind the type of the missing object, such as {@code service}
   * @param idOrName the id or name that was requested
   */
  public static NotFoundException of(String kind, String idOrName) {
    return new NotFoundException(kind + " " + idOrName + " not found");
  }
}
