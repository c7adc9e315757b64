package io.swarm4j.network.dataplane;

import java.util.List;

/**
 * The result of a drift check: the differences between a data plane and its desired state.
 *
 * @param intended the revision of the state that it was compared with
 * @param applied the revision that was in force
 * @param differences what differs; empty when all is well
 */
public record Inspection(long intended, long applied, List<Difference> differences) {

  /** Copies the list. */
  public Inspection {
    differences = List.copyOf(differences);
  }
}
