package io.swarm4j.network.internal.lb;

/** The rule by which a {@link Frontend} chooses the backend for a new connection. */
public enum Algorithm {
  /**
   * Chooses the backends in rotation, in proportion to their weights. With equal weights, this
   * matches Docker's routing mesh (IPVS {@code rr}).
   */
  ROUND_ROBIN,
  /**
   * Chooses the backend with the fewest connections relative to its weight. Ties are broken in
   * rotation.
   */
  LEAST_CONNECTIONS,
  /**
   * Chooses the backend by a Maglev hash of the client's address, so that a client keeps getting
   * the same backend. When a backend is added or removed, only a few clients of the other backends
   * are reassigned.
   */
  SOURCE_HASH
}
