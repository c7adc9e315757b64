package io.swarm4j.compose;

import io.swarm4j.model.internal.Printable;

/**
 * A warning about a part of a compose file that is accepted but may not do what its author
 * intended.
 *
 * @param mark the file, line and column that the warning refers to
 * @param path the path of the key, such as {@code services.web.image}; empty if the warning does
 *     not concern a key
 * @param message a description of how the setting was handled and of how to avoid the warning
 */
public record Warning(Mark mark, String path, String message) {

  @Override
  public String toString() {
    return Printable.line(mark + ": " + (path.isEmpty() ? "" : path + ": ") + message);
  }
}
