package io.swarm4j.network.internal.lb;

import java.util.List;

/**
 * A listening address and its backends, read from the running balancer instead of from its
 * configuration.
 *
 * @param listening the listening address
 * @param backends the backends among which the next connection is assigned; if the list is empty,
 *     the connection is reset
 */
public record Serving(Listening listening, List<Backend> backends) {

  /** Creates an instance with an immutable copy of the list. */
  public Serving {
    backends = List.copyOf(backends);
  }
}
