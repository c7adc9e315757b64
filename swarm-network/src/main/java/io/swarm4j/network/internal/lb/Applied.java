package io.swarm4j.network.internal.lb;

import java.util.List;

/**
 * The result of {@link Balancer#apply}, which confirms that a configuration is in effect on all
 * threads of the balancer.
 *
 * @param revision the revision in effect, which is the requested revision or a higher one that
 *     superseded it
 * @param listening the addresses that are open
 * @param bindFailures the addresses that could not be opened; the rest of the configuration is in
 *     effect regardless
 */
public record Applied(long revision, List<Listening> listening, List<BindFailure> bindFailures) {

  /** Creates an instance with immutable copies of the lists. */
  public Applied {
    listening = List.copyOf(listening);
    bindFailures = List.copyOf(bindFailures);
  }
}
