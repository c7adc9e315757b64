package io.swarm4j.model;

import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.Printable;

/**
 * One validation error in a request. An {@link InvalidSpecException} carries a list of faults.
 *
 * @param code the kind of error, which is stable across releases
 * @param path the path of the invalid field, such as {@code task.container.image} or {@code
 *     endpoint.ports[1].published}
 * @param value the rejected value, as text
 * @param accepted a description of the values that would have been accepted
 */
public record Fault(Code code, String path, String value, String accepted) {

  /**
   * Creates a fault. Any join token or key in the value is hidden, in case the user passed it in
   * the wrong field.
   *
   * @param code the kind of error, which is stable across releases
   * @param path the path of the invalid field, such as {@code task.container.image} or {@code
   *     endpoint.ports[1].published}
   * @param value the rejected value, as text
   * @param accepted a description of the values that would have been accepted
   */
  public Fault {
    if (value != null) {
      value = Disclosure.withoutCredentials(value);
    }
  }

  /** The kinds of validation errors. */
  public enum Code {
    /** The value is malformed or out of range. */
    INVALID,
    /** A required value is absent. */
    MISSING,
    /** A value that must be unique occurs more than once. */
    DUPLICATE,
    /** A reference names an object that does not exist. */
    UNKNOWN_REFERENCE,
    /** The value cannot be combined with another setting. */
    CONTRADICTION,
    /**
     * Another object in the swarm already uses the requested resource, such as a port or a subnet.
     */
    IN_USE,
    /** The request needs a feature that this build or node does not support. */
    UNSUPPORTED
  }

  /**
   * {@return a copy of this fault whose path is prefixed with the path of an enclosing field}
   *
   * @param parent the path of the enclosing field
   */
  public Fault under(String parent) {
    String joined =
        path.isEmpty() ? parent : path.startsWith("[") ? parent + path : parent + "." + path;
    return new Fault(code, joined, value, accepted);
  }

  /** Returns a message that names the field, the rejected value and the accepted values. */
  @Override
  public String toString() {
    return Printable.line(sentence());
  }

  private String sentence() {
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
