package io.swarm4j.model;

/**
 * Thrown when a request conflicts with the current state of the swarm. {@link #kind()} identifies
 * the kind of conflict.
 */
public class ConflictException extends SwarmException {
  private static final long serialVersionUID = 1L;

  private final Kind kind;

  /** The kinds of conflict between a request and the state of the swarm. */
  public enum Kind {
    /** An object with the requested name already exists. */
    EXISTS,
    /** The object has changed since the caller read it. */
    OUT_OF_SEQUENCE,
    /** The object is still in use by other objects. */
    IN_USE,
    /** The name or id prefix matches more than one object. */
    AMBIGUOUS,
    /** The object is not in the state that the request requires. */
    PRECONDITION
  }

  /**
   * Creates an exception of the kind {@link Kind#PRECONDITION}.
   *
   * @param message the detail message
   */
  public ConflictException(String message) {
    this(Kind.PRECONDITION, message);
  }

  /**
   * Creates an exception of the given kind.
   *
   * @param kind the kind of conflict
   * @param message the detail message
   */
  public ConflictException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  /** {@return the kind of conflict} */
  public Kind kind() {
    return kind;
  }

  /**
   * {@return an exception that reports an update based on an outdated version of an object}
   *
   * @param kind the type of the object, such as {@code service}
   * @param name the name of the object
   * @param given the version on which the request was based
   * @param actual the current version of the object
   */
  public static ConflictException outOfSequence(String kind, String name, long given, long actual) {
    return new ConflictException(
        Kind.OUT_OF_SEQUENCE,
        "update out of sequence: "
            + kind
            + " "
            + name
            + " is at version "
            + actual
            + ", but the request was made for version "
            + given
            + "; read the current version and retry");
  }
}
