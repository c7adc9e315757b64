package io.swarm4j;

import java.util.Optional;

/**
 * Supplies a local {@link Program} as a substitute for a container image, such as an installed
 * PostgreSQL server for the image {@code postgres}.
 *
 * <p>Implementations are discovered through {@link java.util.ServiceLoader}. They are consulted for
 * those images of a stack for which nothing else is registered; see {@link Swarm.Builder#standIns}.
 * See {@code docs/stand-ins.md} in the manual.
 */
@FunctionalInterface
public interface StandIn {
  /**
   * Returns the program that substitutes for an image.
   *
   * @param repository the image's repository without the default registry, such as {@code postgres}
   *     or {@code apache/kafka}
   * @param tag the image's tag, such as {@code 16-alpine}, or {@code latest} if the reference has
   *     no tag
   * @return the program, or empty if this provider does not know the image
   * @throws io.swarm4j.model.SwarmException if this provider knows the image but the program is not
   *     installed; the image's tasks then fail with the exception's message, which should explain
   *     how to install the program
   */
  Optional<Program> programFor(String repository, String tag);
}
