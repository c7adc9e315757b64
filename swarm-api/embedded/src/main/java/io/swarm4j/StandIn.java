package io.swarm4j;

import java.util.Optional;

/**
 * Knows a {@link Program} that stands in for an image, such as an installed server for its official
 * image. Implementations are found by {@link java.util.ServiceLoader}, and asked about the images
 * of a stack for which nothing else is registered; see {@link Swarm.Builder#standIns}.
 */
@FunctionalInterface
public interface StandIn {
  /**
   * The program for an image; empty if this does not know the image.
   *
   * @param repository such as {@code postgres} or {@code apache/kafka}, without the default
   *     registry
   * @param tag such as {@code 16-alpine}; {@code latest} if the reference has none
   * @throws io.swarm4j.model.SwarmException if it knows the image but lacks the program; tasks of
   *     the image then fail with that message, which should say how to get it
   */
  Optional<Program> programFor(String repository, String tag);
}
