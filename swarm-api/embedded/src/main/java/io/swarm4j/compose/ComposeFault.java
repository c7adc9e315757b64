package io.swarm4j.compose;

import io.swarm4j.model.Fault;
import io.swarm4j.model.internal.Printable;

/**
 * An error in a compose file, with its position.
 *
 * @param mark the file, line and column of the error
 * @param code the kind of error
 * @param path the path of the key, such as {@code services.web.ports[1]}; empty if the error
 *     concerns the whole file
 * @param value the rejected text; empty if the error concerns a whole section
 * @param message a description of the error and of how to correct it
 */
public record ComposeFault(Mark mark, Fault.Code code, String path, String value, String message) {

  /** Converts this error to a {@link Fault}, which has no file position. */
  public Fault toFault() {
    return new Fault(code, path, value, message);
  }

  @Override
  public String toString() {
    return Printable.line(mark + ": " + (path.isEmpty() ? "" : path + ": ") + message);
  }
}
