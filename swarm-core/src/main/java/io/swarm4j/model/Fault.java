package io.swarm4j.model;

import io.swarm4j.model.internal.Disclosure;

/**
 * One thing that is wrong with a request.
 *
 * @param code what kind of mistake it is, stable across releases
 * @param path the field at fault, such as {@code task.container.image} or {@code
 *     endpoint.ports[1].published}
 * @param value the value that was refused, as text
 * @param accepted what would have been accepted
 */
public record Fault(Code code, String path, String value, String accepted) {

  /** Hides a join token or key that was given in place of something else. */
  public Fault {
    if (value != null) {
      value = Disclosure.withoutCredentials(value);
    }
  }

  /** Kinds of mistakes. */
  public enum Code {
    /** The value itself is malformed or out of range. */
    INVALID,
    /** A required value is absent. */
    MISSING,
    /** A value stands twice where it may stand once. */
    DUPLICATE,
    /** A reference names something that does not exist. */
    UNKNOWN_REFERENCE,
    /** Two values exclude each other. */
    CONTRADICTION,
    /** Something else in the swarm already holds what is asked for. */
    IN_USE,
    /** A feature that this build or node does not support. */
    UNSUPPORTED
  }

  /** This fault with its path below {@code parent}. */
  public Fault under(String parent) {
    String joined =
        path.isEmpty() ? parent : path.startsWith("[") ? parent + path : parent + "." + path;
    return new Fault(code, joined, value, accepted);
  }

  /** A sentence with place, value and remedy. */
  @Override
  public String toString() {
    return switch (code) {
      case INVALID -> text("is invalid");
      case MISSING -> path + " is missing (expected: " + accepted + ")";
      case DUPLICATE -> text("occurs more than once");
      case UNKNOWN_REFERENCE -> text("does not exist");
      case CONTRADICTION -> text("contradicts another setting");
      case IN_USE -> text("is already in use");
      case UNSUPPORTED -> text("is not supported");
    };
  }

  private String text(String mistake) {
    return path + ": '" + value + "' " + mistake + " (expected: " + accepted + ")";
  }
}
